package com.example.caches;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.data.redis.cache.RedisCacheConfiguration;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The control for settings that KV Server refuses: they decide what Redis returns. */
class RedisSettingsTests {

	@Test
	void functionsSeparateTenantsAndExpireEntries() {
		AtomicReference<String> tenant = new AtomicReference<>("acme");
		RedisCacheConfiguration configuration = RedisCacheConfiguration.defaultCacheConfig()
			.computePrefixWith((name) -> tenant.get() + ":" + name)
			.entryTtl((key, value) -> "token".equals(value) ? Duration.ofMillis(1) : Duration.ofHours(1));
		new ApplicationContextRunner().withPropertyValues("spring.cache.type=redis")
			.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class, CacheAutoConfiguration.class))
			.withUserConfiguration(Caching.class)
			.withBean(RedisCacheConfiguration.class, () -> configuration)
			.run((context) -> {
				Cache cache = requireNonNull(
						context.getBean(CacheManager.class).getCache(UUID.randomUUID().toString()));
				assertThat(cache.putIfAbsent(1, "invoice")).isNull();
				assertThat(cache.putIfAbsent(2, "token")).isNull();
				await("the expiry").until(() -> cache.get(2) == null);
				assertThat(cache.get(1, String.class)).isEqualTo("invoice");
				tenant.set("globex");
				assertThat(cache.get(1)).isNull();
			});
	}

	@EnableCaching
	static class Caching {

	}

}
