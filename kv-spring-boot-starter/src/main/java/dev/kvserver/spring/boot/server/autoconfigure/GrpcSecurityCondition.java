package dev.kvserver.spring.boot.server.autoconfigure;

import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;

/**
 * Matches unless a {@code GrpcSecurity} bean would fail the start. It enables Spring
 * Boot's interceptor for resource servers, which needs a single way to check tokens.
 */
class GrpcSecurityCondition extends AnyNestedCondition {

	private static final String DECODER = "org.springframework.security.oauth2.jwt.JwtDecoder";

	static final String INTROSPECTOR = "org.springframework.security.oauth2.server.resource.introspection."
			+ "OpaqueTokenIntrospector";

	GrpcSecurityCondition() {
		super(ConfigurationPhase.REGISTER_BEAN);
	}

	@ConditionalOnBean(AuthenticationProcessInterceptor.class)
	static class OwnInterceptor {

	}

	@ConditionalOnMissingBean(type = { DECODER, INTROSPECTOR })
	static class NoTokens {

	}

	/** A decoder can also be used without the library for resource servers. */
	@ConditionalOnClass(name = INTROSPECTOR)
	@ConditionalOnSingleCandidate(type = DECODER)
	@ConditionalOnMissingBean(type = INTROSPECTOR)
	static class OneDecoder {

	}

	@ConditionalOnSingleCandidate(type = INTROSPECTOR)
	@ConditionalOnMissingBean(type = DECODER)
	static class OneIntrospector {

	}

}
