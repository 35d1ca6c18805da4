package dev.kvserver.spring.boot.autoconfigure;

import java.util.List;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;

import static java.util.Objects.requireNonNull;

/**
 * Matches if registration is enabled. It is enabled by default in applications with
 * {@code kv-spring-cloud} and a single client. With {@code kv-spring-cloud}, Spring
 * Cloud's own properties can always disable registration.
 */
class RegistrationCondition extends SpringBootCondition implements ConfigurationCondition {

	private static final String PROPERTY = "kv.registration.enabled";

	private static final String SPRING_CLOUD = "dev.kvserver.spring.cloud.KvDiscoveryClient";

	private static final List<String> SPRING_CLOUD_PROPERTIES = List.of("spring.cloud.discovery.enabled",
			"spring.cloud.service-registry.auto-registration.enabled");

	@Override
	public ConfigurationPhase getConfigurationPhase() {
		return ConfigurationPhase.REGISTER_BEAN;
	}

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		Environment environment = context.getEnvironment();
		boolean cloud = ClassUtils.isPresent(SPRING_CLOUD, context.getClassLoader());
		for (String property : SPRING_CLOUD_PROPERTIES) {
			if (cloud && !environment.getProperty(property, Boolean.class, true)) {
				return outcome(false, property + " is false");
			}
		}
		boolean usual = cloud && hasServices(requireNonNull(context.getBeanFactory()));
		boolean wanted = KvBindHandler.bind(Binder.get(environment), PROPERTY, Boolean.class).orElseGet(() -> usual);
		return outcome(wanted, PROPERTY + " is " + wanted);
	}

	private static boolean hasServices(ListableBeanFactory beans) {
		return beans.getBeanNamesForType(KvServices.class, true, false).length > 0;
	}

	private static ConditionOutcome outcome(boolean match, String reason) {
		return new ConditionOutcome(match, ConditionMessage.forCondition("Registration").because(reason));
	}

}
