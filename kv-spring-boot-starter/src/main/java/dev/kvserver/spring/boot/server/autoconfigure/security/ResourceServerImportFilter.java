package dev.kvserver.spring.boot.server.autoconfigure.security;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Skips Spring Boot's gRPC configuration for OAuth 2.0 resource servers if the resource
 * server library is absent. Without that library, the configuration would define no
 * beans, but would cause warnings about missing classes in every application with Spring
 * Security.
 */
class ResourceServerImportFilter implements AutoConfigurationImportFilter {

	private static final String CONFIGURATION = "org.springframework.boot.grpc.server.autoconfigure.security."
			+ "GrpcServerOAuth2ResourceServerAutoConfiguration";

	@Override
	public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
		boolean[] matches = new boolean[classes.length];
		for (int i = 0; i < classes.length; i++) {
			matches[i] = !CONFIGURATION.equals(classes[i])
					|| ClassUtils.isPresent(KvGrpcSecurityAutoConfiguration.INTROSPECTOR, null);
		}
		return matches;
	}

}
