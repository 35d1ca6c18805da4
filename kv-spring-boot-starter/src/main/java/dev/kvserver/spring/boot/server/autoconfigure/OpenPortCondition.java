package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;

/** Matches if the server accepts connections, on a port or in process. */
class OpenPortCondition extends AnyNestedCondition {

	OpenPortCondition() {
		super(ConfigurationPhase.PARSE_CONFIGURATION);
	}

	@ConditionalOnKvProperty(name = "kv.server.listen.enabled", matchIfMissing = true)
	static class OnPort {

	}

	@ConditionalOnKvProperty(name = "kv.server.in-process.enabled")
	static class InProcess {

	}

}
