package dev.kvserver.spring.boot.autoconfigure.config;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvServerAutoConfiguration;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that updates the environment when
 * configuration that was imported with {@code spring.config.import=kv:} changes.
 */
@AutoConfiguration(after = { KvServerAutoConfiguration.class, SslAutoConfiguration.class })
@EnableConfigurationProperties(KvConfigProperties.class)
public final class KvConfigAutoConfiguration {

	/** Also created without an import, since imports are only known at run time. */
	@Bean
	@ConditionalOnMissingBean
	KvConfigWatch kvConfigWatch(KvConfigProperties properties, ObjectProvider<ImportedConfig> imports,
			ObjectProvider<KvConfigRefresher> refreshers, ObjectProvider<KvServer> servers,
			ObjectProvider<SslBundles> bundles, ApplicationEventPublisher publisher) {
		ImportedConfig config = imports.getIfAvailable();
		if (config == null) {
			return new KvConfigWatch(null, () -> {
			}, properties);
		}
		KvServer server = servers.getIfAvailable();
		KvStore embedded = (server != null) ? server.store() : null;
		config.attach(embedded, bundles.getIfAvailable());
		KvConfigRefresher refresher = refreshers.getIfAvailable(() -> new EnvironmentRefresher(config, publisher));
		return new KvConfigWatch(config, refresher, properties);
	}

}
