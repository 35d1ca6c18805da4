package dev.kvserver.spring.boot.autoconfigure;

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

import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.connection.JetcdClientFactory;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.properties.KvClientProperties;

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
	@ConditionalOnMissingBean
	Client jetcdClient(KvClientProperties properties, KvConnectionDetails details, ObjectProvider<SslBundles> bundles,
			ObjectProvider<EmbeddedServer> embedded) {
		JetcdClientFactory clients = new JetcdClientFactory(properties, details, bundles.getIfAvailable());
		EmbeddedServer server = details.getEndpoints().isEmpty() ? embedded.getIfAvailable() : null;
		return (server != null) ? clients.embedded(server.redirect()) : clients.remote();
	}

}
