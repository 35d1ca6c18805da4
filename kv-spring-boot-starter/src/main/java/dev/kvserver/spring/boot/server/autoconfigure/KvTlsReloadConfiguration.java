package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.internal.options.SslBundleReloader;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Makes new connections use the updated certificates after an SSL bundle has been
 * reloaded.
 */
@Configuration(proxyBeanMethods = false)
class KvTlsReloadConfiguration {

	/** Not lazy, since no other bean depends on this one. */
	@Bean
	@Lazy(false)
	@ConditionalOnBean(SslBundles.class)
	@ConditionalOnMissingBean
	SslBundleReloader kvServerTlsReload(KvServer server, SslBundles bundles) {
		return new SslBundleReloader(server, bundles);
	}

}
