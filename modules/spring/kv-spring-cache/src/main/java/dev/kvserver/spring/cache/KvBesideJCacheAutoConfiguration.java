package dev.kvserver.spring.cache;

import com.github.benmanes.caffeine.cache.CacheLoader;
import dev.kvserver.client.KvClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.CacheProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Primary;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the {@link KvCacheManager} of an
 * application with a JCache provider. Hibernate's second-level cache can need Spring
 * Boot's {@code javax.cache.CacheManager}, which is only defined while there is no other
 * cache manager. The {@code KvCacheManager} is therefore defined after it, as the primary
 * bean.
 */
@AutoConfiguration(after = CacheAutoConfiguration.class)
@ConditionalOnBean({ CacheAutoConfiguration.class, KvCacheAutoConfiguration.class, KvClient.class })
@Conditional(KvCacheAutoConfiguration.NoCacheType.class)
public final class KvBesideJCacheAutoConfiguration {

	@Bean
	@Primary
	@ConditionalOnMissingBean
	KvCacheManager kvCacheManager(KvCacheAutoConfiguration configuration, KvClient client, KvCacheProperties properties,
			CacheProperties common, ObjectProvider<CacheManagerCustomizer<?>> customizers,
			ObjectProvider<CacheLoader<Object, Object>> loader, ApplicationContext context) {
		return configuration.cacheManager(client, properties, common, customizers, loader, context);
	}

}
