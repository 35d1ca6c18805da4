package dev.kvserver.spring.boot.server.autoconfigure;

import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;

/** Matches if the server accepts connections, on a port or in process. */
class OpenPortCondition extends AnyNestedCondition {

	OpenPortCondition() {
		super(ConfigurationPhase.PARSE_CONFIGURATION);
	}

	@ConditionalOnBooleanProperty(name = "kv.server.listen.enabled", matchIfMissing = true)
	static class OnPort {

	}

	@ConditionalOnBooleanProperty("kv.server.in-process.enabled")
	static class InProcess {

	}

}
