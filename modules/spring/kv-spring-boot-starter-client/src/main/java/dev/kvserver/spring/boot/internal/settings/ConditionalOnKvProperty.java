package dev.kvserver.spring.boot.internal.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if a {@code kv} property is true. Spring Boot's condition compares text, so it
 * would take an empty value, {@code yes} or a misspelled value for false.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ ElementType.TYPE, ElementType.METHOD })
@Conditional(ConditionalOnKvProperty.OnKvProperty.class)
public @interface ConditionalOnKvProperty {

	/** The name of the property. */
	String name();

	/** Whether the condition matches if the property is not set. */
	boolean matchIfMissing() default false;

	/** Reads the property as the beans do. */
	final class OnKvProperty extends SpringBootCondition {

		@Override
		public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
			MergedAnnotation<?> annotation = metadata.getAnnotations().get(ConditionalOnKvProperty.class);
			String name = annotation.getString("name");
			boolean value = KvBindHandler.bind(Binder.get(context.getEnvironment()), name, Boolean.class)
				.orElseGet(() -> annotation.getBoolean("matchIfMissing"));
			return new ConditionOutcome(value, name + " is " + value);
		}

	}

}
