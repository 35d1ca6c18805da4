package dev.kvserver.spring.boot.server.autoconfigure.security;

import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.grpc.SecuredApplication;
import dev.kvserver.spring.boot.server.properties.AuthProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.ObjectPostProcessor;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for an application with Spring
 * Security. It closes the store to clients until the application says who may use it, and
 * warns of principals that are mapped in vain.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class)
@ConditionalOnClass(ObjectPostProcessor.class)
@ConditionalOnBean(KvServer.class)
public final class KvSecurityWarningsAutoConfiguration {

	private static final Log logger = LogFactory.getLog(KvSecurityWarningsAutoConfiguration.class);

	/** The server of {@code @AutoConfigureTestKv} is there to be called by the test. */
	@Bean
	@ConditionalOnMissingBean(value = SecuredApplication.class, type = "dev.kvserver.spring.boot.test.TestKv")
	SecuredApplication kvSecuredApplication() {
		return new SecuredApplication();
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
			if (!auth.getPrincipals().isEmpty() && Boolean.FALSE.equals(auth.getEnabled())) {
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
