package dev.kvserver.spring.boot.internal.sharing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.context.annotation.Conditional;

/**
 * Matches if there is no bean of a type, or if every bean of that type is a wrapper. A
 * wrapper takes the type or a subtype as a parameter, so it needs another bean to wrap.
 * The annotated bean should be a {@code @Fallback}, so that the wrapper is injected
 * elsewhere.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Conditional(MissingOrWrappingCondition.class)
public @interface ConditionalOnMissingOrWrappingBean {

	/** The type. */
	Class<?> value();

}
