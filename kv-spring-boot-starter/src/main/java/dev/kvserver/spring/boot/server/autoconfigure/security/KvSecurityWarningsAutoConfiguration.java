package dev.kvserver.spring.boot.server.autoconfigure.security;

import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.grpc.ApplicationServer;
import dev.kvserver.spring.boot.server.internal.grpc.DevhGrpcServer;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.grpc.ServletGrpcServer;
import dev.kvserver.spring.boot.server.properties.AuthProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.ObjectPostProcessor;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that warns if an application has
 * Spring Security, but the store is protected neither by declared users nor by a Spring
 * Security interceptor.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class)
@ConditionalOnClass(ObjectPostProcessor.class)
@ConditionalOnBean(KvServer.class)
public final class KvSecurityWarningsAutoConfiguration {

	private static final String REMEDY = "Declare users with 'kv.server.auth.enabled=true', or define Spring gRPC's "
			+ "AuthenticationProcessInterceptor as a @GlobalServerInterceptor that refuses anonymous calls";

	private static final Log logger = LogFactory.getLog(KvSecurityWarningsAutoConfiguration.class);

	@Bean
	@ConditionalOnBooleanProperty(name = "kv.server.listen.enabled", matchIfMissing = true)
	@ConditionalOnBooleanProperty(name = "kv.server.auth.enabled", havingValue = false, matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvUnguardedPortWarning")
	SmartInitializingSingleton kvUnguardedPortWarning(InterceptorChain chain) {
		return () -> {
			if (!chain.hasSpringSecurity(false)) {
				logger.warn(unguarded("the client port of the KV server") + ". If only this "
						+ "application uses the store, close the port with 'kv.server.listen.enabled=false'");
			}
		};
	}

	@Bean
	@ConditionalOnBooleanProperty(EtcdServices.EXPOSE)
	@ConditionalOnBooleanProperty(name = "kv.server.auth.enabled", havingValue = false, matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvUnguardedServerWarning")
	SmartInitializingSingleton kvUnguardedServerWarning(InterceptorChain chain,
			ObjectProvider<ApplicationServer> servers) {
		return () -> servers.stream()
			.filter(ApplicationServer::listens)
			.filter((server) -> !chain.hasSpringSecurity(!(server instanceof DevhGrpcServer)))
			.forEach((server) -> logger.warn(unguarded(server)));
	}

	private static String unguarded(ApplicationServer server) {
		String what = "etcd's services on " + server.name();
		return (server instanceof ServletGrpcServer) ? "Spring Security does not guard " + what
				+ " unless a SecurityFilterChain covers their paths. " + REMEDY : unguarded(what);
	}

	private static String unguarded(String what) {
		return "Spring Security does not guard " + what
				+ ": neither a SecurityFilterChain nor method security applies there. " + REMEDY;
	}

	/** Only warns, since clients can add users and enable authentication later. */
	@Bean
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
