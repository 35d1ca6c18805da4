package dev.kvserver.spring.boot.server.internal.options;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches unless the embedded server is disabled or {@code kv.server.mode} is 'external'.
 */
public final class EmbeddedServerCondition extends SpringBootCondition {

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		Environment environment = context.getEnvironment();
		ConditionMessage.Builder message = ConditionMessage.forCondition("Embedded server");
		if ("false".equalsIgnoreCase(environment.getProperty("kv.server.enabled"))) {
			return ConditionOutcome.noMatch(message.because("kv.server.enabled is false"));
		}
		// Invalid values are rejected when the properties are bound.
		if ("external".equalsIgnoreCase(environment.getProperty("kv.server.mode"))) {
			return ConditionOutcome.noMatch(message.because("kv.server.mode is external"));
		}
		return ConditionOutcome.match(message.because("it is neither disabled nor external"));
	}

}
