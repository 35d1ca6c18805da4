package dev.kvserver.spring.cache;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

import com.google.protobuf.ByteString;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.client.value.KvCodec;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.cache.CacheKeyPrefix;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheManager.RedisCacheManagerBuilder;
import org.springframework.data.redis.cache.RedisCacheWriter.TtlFunction;
import org.springframework.data.redis.serializer.RedisSerializationContext.SerializationPair;

import static java.util.Objects.requireNonNull;

/**
 * The cache settings from an application's Redis configuration beans. Only loaded if
 * Spring Data Redis is on the class path.
 */
final class RedisSettings {

	private static final Log logger = LogFactory.getLog(RedisSettings.class);

	private final RedisCacheManagerBuilder builder = RedisCacheManager.builder();

	private RedisSettings() {
	}

	/**
	 * Reads the settings. Returns an empty result if the application has no Redis cache
	 * configuration beans.
	 * @param properties the format from the configuration properties, which a
	 * {@link RedisCacheConfiguration} bean overrides
	 */
	static Optional<RedisSettings> of(ApplicationContext beans, CacheFormat properties) {
		RedisCacheConfiguration defaults = beans.getBeanProvider(RedisCacheConfiguration.class).getIfUnique();
		List<RedisCacheManagerBuilderCustomizer> customizers = beans
			.getBeanProvider(RedisCacheManagerBuilderCustomizer.class)
			.orderedStream()
			.toList();
		if (defaults == null && customizers.isEmpty()) {
			return Optional.empty();
		}
		if (defaults == null) {
			defaults = RedisCacheConfiguration.defaultCacheConfig(beans.getClassLoader())
				.prefixCacheNameWith(properties.namePrefix());
			defaults = properties.allowsNull() ? defaults : defaults.disableCachingNullValues();
		}
		RedisSettings settings = new RedisSettings();
		settings.builder.cacheDefaults(defaults);
		customizers.forEach((customizer) -> customizer.customize(settings.builder));
		return Optional.of(settings);
	}

	/**
	 * Returns a format that uses the Redis serializer, since values that the application
	 * stored in Redis as JSON may not be {@code Serializable}.
	 */
	CacheFormat format(String cache) {
		RedisCacheConfiguration configuration = this.builder.getCacheConfigurationFor(cache)
			.orElse(this.builder.cacheDefaults());
		SerializationPair<Object> values = configuration.getValueSerializationPair();
		KvCodec<Object> codec = KvCodec.of((value) -> ByteString.copyFrom(values.write(value).duplicate()),
				(bytes) -> requireNonNull(values.read(ByteBuffer.wrap(bytes.toByteArray()))));
		return new CacheFormat(namePrefix(cache, configuration.getKeyPrefix()), codec,
				configuration.getAllowCacheNullValues());
	}

	/**
	 * Returns the prefix if it is constant. A custom prefix function is ignored, since it
	 * could return a different prefix in each instance.
	 */
	private static String namePrefix(String cache, CacheKeyPrefix prefix) {
		if (prefix.getClass() == CacheKeyPrefix.prefixed("").getClass()) {
			String text = prefix.compute("");
			return text.substring(0, text.length() - CacheKeyPrefix.SEPARATOR.length());
		}
		if (prefix.getClass() != CacheKeyPrefix.simple().getClass()) {
			logger.warn("The CacheKeyPrefix for Redis has no effect on the cache '" + cache + "'. Separate "
					+ "applications with 'kv.cache.prefix', and tenants with the keys of the cache");
		}
		return "";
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
