package dev.kvserver.spring.boot.autoconfigure.client;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.interceptor.InterceptorChain;
import io.etcd.jetcd.Client;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for jetcd's client, which uses the
 * same server as the {@code KvClient} bean. The embedded server is called without a port,
 * but with the same interceptors and authentication as on the port.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class)
@ConditionalOnClass(Client.class)
@ConditionalOnBean(KvConnectionDetails.class)
@EnableConfigurationProperties(KvClientProperties.class)
public final class JetcdAutoConfiguration {

	@Bean(destroyMethod = "close")
	@Lazy
	@ConditionalOnBean(KvServer.class)
	@ConditionalOnMissingBean
	InProcessRedirect kvInProcessRedirect(KvServer server, InterceptorChain chain) {
		return new InProcessRedirect(server.grpcServices(chain.interceptors(), chain.authenticator()));
	}

	@Bean(destroyMethod = "close")
	@ConditionalOnMissingBean
	Client jetcdClient(KvClientProperties properties, KvConnectionDetails details, ObjectProvider<SslBundles> bundles,
			ObjectProvider<InProcessRedirect> embedded) {
		JetcdClientFactory clients = new JetcdClientFactory(properties, details, bundles.getIfAvailable());
		InProcessRedirect services = details.getEndpoints().isEmpty() ? embedded.getIfAvailable() : null;
		return (services != null) ? clients.embedded(services) : clients.remote();
	}

}
