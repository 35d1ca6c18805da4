package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.lifecycle.ConsoleSetup;
import dev.kvserver.spring.boot.server.internal.lifecycle.V2Setup;
import dev.kvserver.spring.boot.server.properties.KvConsoleProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Adds the console and the v2 API to the client port. An application can exclude the
 * module for either of them.
 */
@Configuration(proxyBeanMethods = false)
class KvConsoleAndV2Configuration {

	@Bean
	@ConditionalOnMissingBean
	@Nullable ConsoleSetup kvConsoleSetup(KvConsoleProperties properties, KvServer server, InterceptorChain chain,
			ApplicationContext context) {
		return ConsoleSetup.of(properties, server, context, chain.names());
	}

	@Bean
	@ConditionalOnMissingBean
	V2Setup kvServerV2Setup(KvServerProperties properties, KvServer server, ApplicationContext context) {
		return V2Setup.of(properties.getV2(), server, context.getClassLoader());
	}

}
