package dev.kvserver.spring.boot.server.autoconfigure.actuator;

import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;

/**
 * Matches if observations are explicitly enabled. If the property is not set, matches
 * only if the application uses tracing. Observations are otherwise off, because meters do
 * not need them and an observation costs more than a small read request.
 */
class ObservedCallsCondition extends AnyNestedCondition {

	private static final String PROPERTY = "kv.server.interceptors.observation";

	ObservedCallsCondition() {
		super(ConfigurationPhase.REGISTER_BEAN);
	}

	@ConditionalOnKvProperty(name = PROPERTY)
	static class ObservationEnabled {

	}

	@ConditionalOnKvProperty(name = PROPERTY, matchIfMissing = true)
	@ConditionalOnBean(type = "io.micrometer.tracing.Tracer")
	static class Traced {

	}

}
