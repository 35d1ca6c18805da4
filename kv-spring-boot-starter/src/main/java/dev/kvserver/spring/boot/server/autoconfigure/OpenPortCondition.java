package dev.kvserver.spring.boot.server.autoconfigure;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if the server accepts connections, on a port or in process. */
final class OpenPortCondition extends SpringBootCondition {

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		Environment environment = context.getEnvironment();
		ConditionMessage.Builder message = ConditionMessage.forCondition("Open port");
		if ("true".equalsIgnoreCase(environment.getProperty("kv.server.listen.enabled", "true"))) {
			return ConditionOutcome.match(message.because("kv.server.listen.enabled is not false"));
		}
		if ("true".equalsIgnoreCase(environment.getProperty("kv.server.in-process.enabled"))) {
			return ConditionOutcome.match(message.because("kv.server.in-process.enabled is true"));
		}
		return ConditionOutcome.noMatch(message.because("neither the port nor the in-process server is enabled"));
	}

}
