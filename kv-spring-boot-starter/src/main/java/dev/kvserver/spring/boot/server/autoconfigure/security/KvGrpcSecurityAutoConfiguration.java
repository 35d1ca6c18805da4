package dev.kvserver.spring.boot.server.autoconfigure.security;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorBeans;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.grpc.server.autoconfigure.security.GrpcServerOAuth2ResourceServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.security.GrpcServerSecurityAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.grpc.server.security.SecurityGrpcExceptionHandler;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.ObjectPostProcessor;
import org.springframework.security.config.annotation.authentication.builders.AuthenticationManagerBuilder;
import org.springframework.security.config.annotation.authentication.configuration.AuthenticationConfiguration;
import org.springframework.security.config.annotation.authentication.configuration.EnableGlobalAuthentication;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for Spring Security on etcd's
 * services. Spring Boot defines {@link GrpcSecurity} and the OAuth 2.0 resource server
 * interceptor only if its gRPC server has a dedicated port. This class defines both if
 * Spring Boot does not.
 */
@AutoConfiguration(after = { KvServerAutoConfiguration.class, GrpcServerSecurityAutoConfiguration.class,
		GrpcServerOAuth2ResourceServerAutoConfiguration.class })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({ ObjectPostProcessor.class, GrpcSecurity.class })
@EnableGlobalAuthentication
public final class KvGrpcSecurityAutoConfiguration {

	static final String INTROSPECTOR = "org.springframework.security.oauth2.server.resource.introspection."
			+ "OpaqueTokenIntrospector";

	private static final String DECODER = "org.springframework.security.oauth2.jwt.JwtDecoder";

	/**
	 * This bean is defined even if there is no embedded server, so that all modes behave
	 * the same.
	 */
	@Bean
	@Lazy
	@ConditionalOnMissingBean
	GrpcSecurity kvGrpcSecurity(ApplicationContext context, ObjectPostProcessor<Object> postProcessor,
			AuthenticationConfiguration authentication) {
		AuthenticationManagerBuilder builder = authentication.authenticationManagerBuilder(postProcessor, context);
		builder.parentAuthenticationManager(authentication.getAuthenticationManager());
		return new GrpcSecurity(postProcessor, builder, context);
	}

	@Bean
	@ConditionalOnMissingBean
	SecurityGrpcExceptionHandler kvSecurityExceptionHandler() {
		return new SecurityGrpcExceptionHandler();
	}

	/**
	 * Requires callers to send a token if the application has exactly one JWT decoder or
	 * token introspector. The interceptor beans have the same names as Spring Boot's, but
	 * are not global, so they do not affect the application's services.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(name = INTROSPECTOR)
	@ConditionalOnBean(KvServer.class)
	@ConditionalOnMissingBean(AuthenticationProcessInterceptor.class)
	@Lazy
	static class ResourceServerConfiguration {

		@Bean(name = InterceptorBeans.JWT, defaultCandidate = false)
		@ConditionalOnSingleCandidate(type = DECODER)
		@ConditionalOnMissingBean(type = INTROSPECTOR)
		@Conditional(TokenConverterCondition.Jwt.class)
		AuthenticationProcessInterceptor kvJwtInterceptor(ApplicationContext context,
				ObjectPostProcessor<Object> postProcessor) throws Exception {
			return authenticated(context, postProcessor)
				.oauth2ResourceServer((server) -> server.jwt(Customizer.withDefaults()))
				.build();
		}

		@Bean(name = InterceptorBeans.OPAQUE_TOKEN, defaultCandidate = false)
		@ConditionalOnSingleCandidate(type = INTROSPECTOR)
		@ConditionalOnMissingBean(type = DECODER)
		@Conditional(TokenConverterCondition.Opaque.class)
		AuthenticationProcessInterceptor kvOpaqueTokenInterceptor(ApplicationContext context,
				ObjectPostProcessor<Object> postProcessor) throws Exception {
			return authenticated(context, postProcessor)
				.oauth2ResourceServer((server) -> server.opaqueToken(Customizer.withDefaults()))
				.build();
		}

		/**
		 * Returns a {@link GrpcSecurity} that requires authentication for all requests.
		 * It only checks tokens, so it does not use the application's authentication
		 * managers.
		 */
		private static GrpcSecurity authenticated(ApplicationContext context, ObjectPostProcessor<Object> postProcessor)
				throws Exception {
			return new GrpcSecurity(postProcessor, new AuthenticationManagerBuilder(postProcessor), context)
				.authorizeRequests((requests) -> requests.allRequests().authenticated());
		}

	}

}
