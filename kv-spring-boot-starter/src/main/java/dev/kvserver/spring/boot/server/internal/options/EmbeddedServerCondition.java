package dev.kvserver.spring.boot.server.internal.options;

import dev.kvserver.spring.boot.internal.settings.ServerMode;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if the {@link ServerMode} asks for a server in this application. */
public final class EmbeddedServerCondition extends SpringBootCondition {

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		ServerMode mode = ServerMode.of(context.getEnvironment());
		return new ConditionOutcome(mode.hasServer(), "The mode of the KV server is " + mode);
	}

}
