package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.server.internal.embedded.DefaultEmbeddedServer;
import dev.kvserver.spring.boot.server.internal.embedded.InProcessRedirect;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Connects the application's own clients to the server, without a network. */
@Configuration(proxyBeanMethods = false)
class KvEmbeddedClientConfiguration {

	@Bean
	@ConditionalOnMissingBean
	EmbeddedServer kvEmbeddedServer(KvServer server, ApplicationContext context) {
		return new DefaultEmbeddedServer(server, context);
	}

	@Bean(destroyMethod = "close")
	@Lazy
	@ConditionalOnClass(name = "io.etcd.jetcd.Client")
	@ConditionalOnMissingBean
	InProcessRedirect kvInProcessRedirect(KvServer server, InterceptorChain chain) {
		return new InProcessRedirect(
				ServerInternals.of(server).grpcServices(chain.interceptors(), chain.authenticator(), false));
	}

}
