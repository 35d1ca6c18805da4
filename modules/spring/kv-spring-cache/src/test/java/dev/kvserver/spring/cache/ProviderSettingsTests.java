package dev.kvserver.spring.cache;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Currency;
import java.util.List;
import java.util.function.UnaryOperator;

import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.cache.CacheKeyPrefix;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.cache.RedisCacheWriter.TtlFunction;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.serializer.RedisSerializationContext.SerializationPair;
import org.springframework.data.redis.serializer.StringRedisSerializer;

import static org.assertj.core.api.Assertions.assertThat;

/** Settings of Redis and Caffeine that decide what a cache returns are not ignored. */
class ProviderSettingsTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withPropertyValues("kv.client.endpoints=127.0.0.1:1")
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class, KvClientAutoConfiguration.class,
				KvCacheAutoConfiguration.class, CacheAutoConfiguration.class))
		.withUserConfiguration(Caching.class);

	static List<Arguments> settingsForRedis() {
		return List.of(setting("computePrefixWith", (redis) -> redis.computePrefixWith((name) -> "acme:" + name)),
				setting("TtlFunction", (redis) -> redis.entryTtl((key, value) -> (Duration) key)),
				setting("disableKeyPrefix", RedisCacheConfiguration::disableKeyPrefix),
				setting("serializeKeysWith",
						(redis) -> redis.serializeKeysWith(SerializationPair.fromSerializer(new TenantKeys()))),
				setting("conversion of keys", (redis) -> {
					redis.configureKeyConverters(
							(converters) -> converters.addConverter(Currency.class, String.class, Currency::getSymbol));
					return redis;
				}));
	}

	private static Arguments setting(String name, UnaryOperator<RedisCacheConfiguration> setting) {
		return Arguments.argumentSet(name, name, setting.apply(RedisCacheConfiguration.defaultCacheConfig()));
	}

	@ParameterizedTest
	@MethodSource("settingsForRedis")
	void settingForRedisFailsTheStart(String name, RedisCacheConfiguration configuration) {
		assertRefused(this.runner.withBean(RedisCacheConfiguration.class, () -> configuration), name, "default");
		assertRefused(with((builder) -> builder.withCacheConfiguration("invoices", configuration)), name, "'invoices'");
	}

	@Test
	void ownWriterAndSharedKeysFailTheStart() {
		assertRefused(with((builder) -> builder.cacheWriter(unusable(RedisCacheWriter.class))), "RedisCacheWriter");
		assertRefused(this.runner.withPropertyValues("spring.cache.redis.use-key-prefix=false"), "use-key-prefix");
	}

	@Test
	void usualSettingsForRedisAreAccepted() {
		RedisCacheConfiguration redis = RedisCacheConfiguration.defaultCacheConfig()
			.serializeKeysWith(SerializationPair.fromSerializer(new StringRedisSerializer()))
			.computePrefixWith(CacheKeyPrefix.simple())
			.entryTtl(TtlFunction.persistent());
		with((builder) -> builder.cacheDefaults(redis)
			.cacheWriter(RedisCacheWriter.lockingRedisCacheWriter(unusable(RedisConnectionFactory.class)))
			.withCacheConfiguration("a",
					redis.prefixCacheNameWith("shop:").entryTtl(Duration.ofSeconds(5)).enableTimeToIdle())
			.disableCreateOnMissingCache()
			.enableStatistics()
			.transactionAware())
			.run((context) -> assertThat(context).getBean(CacheManager.class).isInstanceOf(KvCacheManager.class));
	}

	@Test
	void loaderOrExpiryForCaffeineFailsTheStart() {
		assertRefused(this.runner.withUserConfiguration(WithLoader.class), "CacheLoader", "@Cacheable");
		assertRefused(this.runner.withUserConfiguration(WithLoadingCache.class), "CacheLoader", "'rates'");
		assertRefused(this.runner.withUserConfiguration(WithExpiry.class), "Expiry", "kv.cache.time-to-live");
	}

	@Test
	void caffeineCanBeKept() {
		this.runner.withUserConfiguration(WithLoader.class, WithExpiry.class)
			.withPropertyValues("spring.cache.type=caffeine")
			.run((context) -> assertThat(context.getBean(CacheManager.class).getCache("a"))
				.extracting((cache) -> cache.get("key", String.class))
				.isEqualTo("of the loader"));
	}

	@Test
	void settingsThatOnlyDropEntriesAndLoadersOfOtherCachesAreAccepted() {
		this.runner.withUserConfiguration(Harmless.class)
			.run((context) -> assertThat(context).getBean(CacheManager.class).isInstanceOf(KvCacheManager.class));
	}

	@Test
	void shorterExpiryOfACacheBeanIsAdopted() {
		this.runner.withUserConfiguration(WithCacheBeans.class)
			.withPropertyValues("spring.cache.cache-names=early", "kv.cache.caches.own.time-to-live=5m")
			.run((context) -> assertThat(List.of("early", "idle", "long", "own", "ours"))
				.map((name) -> timeToLive(context.getBean(KvCacheManager.class), name).toSeconds())
				.containsExactly(1L, 2L, 600L, 300L, 600L));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void expiryThatCannotBeReadCausesAWarningUntilItsAdviceIsFollowed(CapturedOutput output) {
		ApplicationContextRunner application = this.runner.withUserConfiguration(WithCacheBeans.class);
		application.withPropertyValues("kv.cache.caches[variable].time-to-live=1m")
			.run((context) -> assertThat(timeToLive(context.getBean(KvCacheManager.class), "variable")).hasMinutes(1));
		assertThat(output).doesNotContain("whose expiry cannot be read");
		application.run((context) -> context.getBean(KvCacheManager.class).getCache("variable"));
		assertThat(output).containsOnlyOnce("whose expiry cannot be read")
			.contains("'kv.cache.caches[variable].time-to-live'");
	}

	private static Duration timeToLive(KvCacheManager manager, String name) {
		return Duration.ofNanos(((CoherentCache) manager.getCache(name)).parts().copy().timeToLiveNanos());
	}

	private ApplicationContextRunner with(RedisCacheManagerBuilderCustomizer customizer) {
		return this.runner.withBean(RedisCacheManagerBuilderCustomizer.class, () -> customizer);
	}

	private static void assertRefused(ApplicationContextRunner application, String... parts) {
		application.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll(parts)
			.hasMessageContaining("Remove it"));
	}

	private static <T> T unusable(Class<T> type) {
		return type
			.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, (proxy, method, args) -> {
				throw new UnsupportedOperationException(method.getName());
			}));
	}

	static class TenantKeys extends StringRedisSerializer {

		@Override
		public byte[] serialize(@Nullable String key) {
			return super.serialize("acme:" + key);
		}

	}

	@EnableCaching
	static class Caching {

	}

	static class WithLoader {

		@Bean
		CacheLoader<Object, Object> loader() {
			return (key) -> "of the loader";
		}

	}

	static class WithLoadingCache {

		@Bean
		CacheManagerCustomizer<CaffeineCacheManager> rates() {
			return (manager) -> manager.registerCustomCache("rates", Caffeine.newBuilder().build((key) -> key));
		}

	}

	static class WithExpiry {

		@Bean
		Caffeine<Object, Object> caffeine() {
			return Caffeine.newBuilder().expireAfter(Expiry.creating((key, value) -> Duration.ofMinutes(1)));
		}

	}

	static class WithCacheBeans {

		@Bean
		Cache early() {
			return new CaffeineCache("early", Caffeine.newBuilder().expireAfterWrite(Duration.ofSeconds(1)).build());
		}

		@Bean
		Cache idle() {
			return new CaffeineCache("idle", Caffeine.newBuilder().expireAfterAccess(Duration.ofSeconds(2)).build());
		}

		@Bean
		Cache longer() {
			return new CaffeineCache("long", Caffeine.newBuilder().expireAfterWrite(Duration.ofDays(1)).build());
		}

		@Bean
		Cache own() {
			return new CaffeineCache("own", Caffeine.newBuilder().expireAfterWrite(Duration.ofSeconds(3)).build());
		}

		@Bean
		Cache variable() {
			return new CaffeineCache("variable", new WithExpiry().caffeine().build());
		}

		@Bean
		Cache ours(KvCacheManager manager) {
			return manager.getCache("ours");
		}

	}

	static class Harmless {

		@Bean
		Caffeine<Object, Object> caffeine() {
			return Caffeine.newBuilder().softValues().maximumWeight(5).weigher((key, value) -> 1);
		}

		@Bean
		CacheLoader<String, Integer> lengths() {
			return String::length;
		}

	}

}
