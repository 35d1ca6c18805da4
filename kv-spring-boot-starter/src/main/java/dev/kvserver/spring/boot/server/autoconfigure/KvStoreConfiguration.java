package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.server.internal.options.StoreOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The store, from {@code kv.server.store.*}: whether the data is kept in memory or on
 * disk. The starter for databases replaces this bean.
 */
@Configuration(proxyBeanMethods = false)
class KvStoreConfiguration {

	/**
	 * Backs off if the application defines {@code KvServerOptions}, which already
	 * contains the store options.
	 */
	@Bean
	@ConditionalOnMissingBean({ StoreOptions.class, KvServerOptions.class })
	StoreOptions kvStoreOptions(KvServerProperties properties) {
		return StoreOptionsMapper.options(properties.getStore());
	}

}
