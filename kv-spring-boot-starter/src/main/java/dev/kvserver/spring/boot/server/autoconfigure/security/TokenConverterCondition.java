package dev.kvserver.spring.boot.server.autoconfigure.security;

import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;

/** Matches unless several beans could turn a token into a principal. */
interface TokenConverterCondition {

	String PACKAGE = "org.springframework.security.oauth2.server.resource.";

	final class Jwt extends AnyNestedCondition {

		private static final String TYPE = PACKAGE + "authentication.JwtAuthenticationConverter";

		Jwt() {
			super(ConfigurationPhase.REGISTER_BEAN);
		}

		@ConditionalOnMissingBean(type = TYPE)
		static class NoConverter {

		}

		@ConditionalOnSingleCandidate(type = TYPE)
		static class OneConverter {

		}

	}

	final class Opaque extends AnyNestedCondition {

		private static final String TYPE = PACKAGE + "introspection.OpaqueTokenAuthenticationConverter";

		Opaque() {
			super(ConfigurationPhase.REGISTER_BEAN);
		}

		@ConditionalOnMissingBean(type = TYPE)
		static class NoConverter {

		}

		@ConditionalOnSingleCandidate(type = TYPE)
		static class OneConverter {

		}

	}

}
