package dev.kvserver.coexistence;

import javax.cache.configuration.MutableConfiguration;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.cache.KvBesideJCacheAutoConfiguration;
import dev.kvserver.spring.cache.KvCacheAutoConfiguration;
import dev.kvserver.spring.cache.KvCacheManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

import static org.assertj.core.api.Assertions.assertThat;

/** The cache module in an application that also uses JCache, as Hibernate does. */
@Tag("integration")
class JCacheTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withPropertyValues("kv.client.endpoints=127.0.0.1:1")
		.withUserConfiguration(Caching.class)
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class, KvClientAutoConfiguration.class,
				KvCacheAutoConfiguration.class, KvBesideJCacheAutoConfiguration.class, CacheAutoConfiguration.class));

	@Test
	void jCacheStaysConfiguredBesideThePrimaryManager() {
		JCacheManagerCustomizer regions = (manager) -> manager.createCache("entities", new MutableConfiguration<>());
		this.runner.withBean(JCacheManagerCustomizer.class, () -> regions).run((context) -> {
			assertThat(context.getBean(javax.cache.CacheManager.class).getCacheNames()).containsExactly("entities");
			assertThat(context.getBean(CacheManager.class)).isInstanceOf(KvCacheManager.class);
		});
	}

	@Test
	void backsOff() {
		this.runner.withPropertyValues("spring.cache.type=jcache")
			.run((context) -> assertThat(context).doesNotHaveBean(KvCacheManager.class));
		this.runner.withBean(ConcurrentMapCacheManager.class)
			.run((context) -> assertThat(context).hasSingleBean(CacheManager.class));
	}

	@EnableCaching
	static class Caching {

	}

}
