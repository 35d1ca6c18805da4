package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServer;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.properties.AuthProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.grpc.server.autoconfigure.security.GrpcServerOAuth2ResourceServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.security.GrpcServerSecurityAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.grpc.server.security.SecurityGrpcExceptionHandler;
import org.springframework.security.config.ObjectPostProcessor;
import org.springframework.security.config.annotation.authentication.builders.AuthenticationManagerBuilder;
import org.springframework.security.config.annotation.authentication.configuration.AuthenticationConfiguration;
import org.springframework.security.config.annotation.authentication.configuration.EnableGlobalAuthentication;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for Spring Security on the client
 * port. Spring Boot only defines {@link GrpcSecurity} if the application has a gRPC
 * server of its own. Its default for OAuth 2.0 resource servers needs that bean, so it
 * follows.
 */
@AutoConfiguration(after = { KvServerAutoConfiguration.class, GrpcServerSecurityAutoConfiguration.class },
		afterName = "org.springframework.boot.security.oauth2.server.resource.autoconfigure."
				+ "OAuth2ResourceServerAutoConfiguration",
		before = GrpcServerOAuth2ResourceServerAutoConfiguration.class)
@ConditionalOnClass(ObjectPostProcessor.class)
@EnableGlobalAuthentication
public final class KvGrpcSecurityAutoConfiguration {

	private static final Log logger = LogFactory.getLog(KvGrpcSecurityAutoConfiguration.class);

	/** Also defined without an embedded server, so that all modes work alike. */
	@Bean
	@Lazy
	@Conditional(GrpcSecurityCondition.class)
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

	/** Warns that a {@code SecurityFilterChain} does not protect the client port. */
	@Bean
	@ConditionalOnBean(KvServer.class)
	@ConditionalOnBooleanProperty(name = "kv.server.listen.enabled", matchIfMissing = true)
	@ConditionalOnBooleanProperty(name = "kv.server.auth.enabled", havingValue = false, matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvUnguardedPortWarning")
	SmartInitializingSingleton kvUnguardedPortWarning(InterceptorChain chain) {
		return () -> {
			if (!chain.authenticates()) {
				logger.warn(unguarded("the client port of the KV server") + ". If only this "
						+ "application uses the store, close the port with 'kv.server.listen.enabled=false'");
			}
		};
	}

	/** Gives the same warning for the application's gRPC server. */
	@Bean
	@ConditionalOnBean(KvServer.class)
	@ConditionalOnBooleanProperty(EtcdServices.EXPOSE)
	@ConditionalOnBooleanProperty(name = "kv.server.auth.enabled", havingValue = false, matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvUnguardedServerWarning")
	SmartInitializingSingleton kvUnguardedServerWarning(InterceptorChain chain,
			ObjectProvider<ApplicationServer> servers) {
		return () -> servers.stream()
			.filter((server) -> server.listens() && !server.authenticates() && !chain.authenticates())
			.forEach((server) -> logger.warn(unguarded("etcd's services on " + server.name())));
	}

	private static String unguarded(String what) {
		return "Spring Security does not guard " + what + ": a SecurityFilterChain only applies to the web server. "
				+ "Define an AuthenticationProcessInterceptor as a @GlobalServerInterceptor, or declare users with "
				+ "'kv.server.auth.enabled=true'";
	}

	/** Only warns, since clients can add users and enable authentication later. */
	@Bean
	@ConditionalOnBean(KvServer.class)
	@ConditionalOnMissingBean(name = "kvPrincipalsWarning")
	SmartInitializingSingleton kvPrincipalsWarning(KvServerProperties properties) {
		AuthProperties auth = properties.getAuth();
		return () -> {
			List<String> undeclared = auth.getPrincipals()
				.stream()
				.map((mapping) -> String.valueOf(mapping.getUser()))
				.filter((user) -> !auth.getUsers().containsKey(user))
				.distinct()
				.toList();
			if (!auth.getPrincipals().isEmpty() && !Boolean.TRUE.equals(auth.getEnabled())) {
				logger.warn("'kv.server.auth.principals' has no effect while authentication is disabled: every caller "
						+ "can then use all keys. Set 'kv.server.auth.enabled=true'");
			}
			else if (!undeclared.isEmpty()) {
				logger.warn("'kv.server.auth.principals' names the users " + undeclared + ", which are not declared in "
						+ "'kv.server.auth.users'. They have no permissions unless a client has added them");
			}
		};
	}

}
