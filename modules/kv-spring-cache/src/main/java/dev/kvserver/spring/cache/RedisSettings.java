package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheManager.RedisCacheManagerBuilder;
import org.springframework.data.redis.cache.RedisCacheWriter.TtlFunction;

/**
 * The times to live in an application's beans for Redis. Only loaded if Spring Data Redis
 * is on the class path.
 */
final class RedisSettings {

	private static final Log logger = LogFactory.getLog(RedisSettings.class);

	private final RedisCacheManagerBuilder builder = RedisCacheManager.builder();

	RedisSettings(BeanFactory beans) {
		beans.getBeanProvider(RedisCacheConfiguration.class).ifUnique(this.builder::cacheDefaults);
		beans.getBeanProvider(RedisCacheManagerBuilderCustomizer.class)
			.orderedStream()
			.forEach((customizer) -> customizer.customize(this.builder));
	}

	Optional<Duration> defaultTime() {
		return time(this.builder.cacheDefaults());
	}

	/** Reports each cache that has a time to live of its own. */
	void forEachCache(BiConsumer<String, Duration> action) {
		for (String name : this.builder.getConfiguredCaches()) {
			this.builder.getCacheConfigurationFor(name)
				.flatMap(RedisSettings::time)
				.ifPresent((time) -> action.accept(name, time));
		}
	}

	private static Optional<Duration> time(RedisCacheConfiguration configuration) {
		TtlFunction function = configuration.getTtlFunction();
		if (function.getClass() != TtlFunction.just(Duration.ZERO).getClass()) {
			logger.warn("A TtlFunction for Redis has no effect. Set the time to live of its caches in 'kv.cache'");
			return Optional.empty();
		}
		return Optional.of(function.getTimeToLive("", null)).filter((time) -> time.compareTo(Duration.ZERO) > 0);
	}

}
