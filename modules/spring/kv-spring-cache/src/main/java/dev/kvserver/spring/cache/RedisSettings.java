package dev.kvserver.spring.cache;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.cache.internal.entry.CacheFormat;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.cache.CacheKeyPrefix;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheManager.RedisCacheManagerBuilder;
import org.springframework.data.redis.cache.RedisCacheWriter.TtlFunction;
import org.springframework.data.redis.serializer.RedisSerializationContext.SerializationPair;

import static dev.kvserver.spring.cache.ProviderSettings.refusal;
import static java.util.Objects.requireNonNull;

/**
 * The cache settings from an application's Redis configuration beans. Only loaded if
 * Spring Data Redis is on the class path.
 * <p>
 * The application's own code for keys or times to live can depend on a tenant, or on the
 * value. Ignoring it would return values that Redis does not return, so it is refused.
 */
final class RedisSettings {

	private static final String OWN_KEYS = "Remove it. If it adds something to the keys, such as a tenant, add that "
			+ "with the 'key' of each cache annotation, or with a KeyGenerator";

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
		settings.checkWriter();
		check(settings.builder.cacheDefaults(), "the default configuration");
		settings.builder.getConfiguredCaches()
			.forEach((name) -> check(settings.configuration(name), "the cache '" + name + "'"));
		return Optional.of(settings);
	}

	private static void check(RedisCacheConfiguration configuration, String owner) {
		String place = " for Redis in " + owner;
		Class<?> prefix = configuration.getKeyPrefix().getClass();
		if (!configuration.usePrefix()) {
			throw refusal("disableKeyPrefix()" + place, ProviderSettings.NO_PREFIX);
		}
		if (prefix != CacheKeyPrefix.simple().getClass() && prefix != CacheKeyPrefix.prefixed("").getClass()) {
			throw refusal("the function of computePrefixWith" + place,
					OWN_KEYS + ". Set a fixed prefix with prefixCacheNameWith");
		}
		if (!isOfRedis(serializer(configuration.getKeySerializationPair()))) {
			throw refusal("the serializer of serializeKeysWith" + place, OWN_KEYS);
		}
		if (!converters(configuration).equals(converters(RedisCacheConfiguration.defaultCacheConfig()))) {
			throw refusal("the conversion of keys" + place, OWN_KEYS);
		}
		if (configuration.getTtlFunction().getClass() != TtlFunction.just(Duration.ZERO).getClass()) {
			throw refusal("the TtlFunction" + place, ProviderSettings.FIXED_TIME);
		}
	}

	private void checkWriter() {
		RedisCacheManager manager;
		try {
			manager = this.builder.enableCreateOnMissingCache().build();
		}
		catch (IllegalStateException ex) {
			// No customizer has set a writer.
			return;
		}
		if (!isOfRedis(requireNonNull(manager.getCache(RedisSettings.class.getName())).getNativeCache())) {
			throw refusal("the application's RedisCacheWriter", OWN_KEYS);
		}
	}

	private static boolean isOfRedis(@Nullable Object part) {
		return part != null && part.getClass().getName().startsWith("org.springframework.data.redis.");
	}

	/**
	 * No method returns the serializer of a pair. One that is not found counts as the
	 * application's own.
	 */
	private static @Nullable Object serializer(SerializationPair<String> pair) {
		DirectFieldAccessor writer = new DirectFieldAccessor(pair.getWriter());
		return writer.isReadableProperty("serializer") ? writer.getPropertyValue("serializer") : null;
	}

	/** Only the text of a conversion service lists its converters, with hash codes. */
	private static String converters(RedisCacheConfiguration configuration) {
		return configuration.getConversionService().toString().replaceAll("@\\p{XDigit}+", "");
	}

	private RedisCacheConfiguration configuration(String cache) {
		return this.builder.getCacheConfigurationFor(cache).orElse(this.builder.cacheDefaults());
	}

	/**
	 * Returns a format that uses the Redis serializer, since values that the application
	 * stored in Redis as JSON may not be {@code Serializable}.
	 */
	CacheFormat format(String cache) {
		RedisCacheConfiguration configuration = configuration(cache);
		SerializationPair<Object> values = configuration.getValueSerializationPair();
		KvCodec<Object> codec = KvCodec.of((value) -> ByteString.copyFrom(values.write(value).duplicate()),
				(bytes) -> requireNonNull(values.read(ByteBuffer.wrap(bytes.toByteArray()))));
		String prefix = configuration.getKeyPrefixFor("");
		return new CacheFormat(prefix.substring(0, prefix.length() - CacheKeyPrefix.SEPARATOR.length()), codec, true,
				configuration.getAllowCacheNullValues());
	}

	Optional<Duration> defaultTime() {
		return time(this.builder.cacheDefaults());
	}

	/** Reports each cache that has a time to live of its own. */
	void forEachCache(BiConsumer<String, Duration> action) {
		for (String name : this.builder.getConfiguredCaches()) {
			time(configuration(name)).ifPresent((time) -> action.accept(name, time));
		}
	}

	private static Optional<Duration> time(RedisCacheConfiguration configuration) {
		return Optional.of(configuration.getTtlFunction().getTimeToLive("", null)).filter(Duration::isPositive);
	}

}
