package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import com.github.benmanes.caffeine.cache.Caffeine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.internal.sharing.DeclaredBeans;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.spring.cache.internal.entry.CacheFormat;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheProxyFactoryBean;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.serializer.GenericToStringSerializer;
import org.springframework.data.redis.serializer.RedisSerializationContext.SerializationPair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class KvCacheAutoConfigurationTests {

	private final ApplicationContextRunner withoutCaching = new ApplicationContextRunner()
		.withPropertyValues("kv.client.endpoints=127.0.0.1:1")
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class, KvClientAutoConfiguration.class,
				KvCacheAutoConfiguration.class, CacheAutoConfiguration.class));

	private final ApplicationContextRunner runner = this.withoutCaching.withUserConfiguration(Caching.class);

	@Test
	void cachesAreASharedFeature() {
		this.runner.run((context) -> assertThat(context.getBean(SharedFeature.class).declared())
			.accepts(new DeclaredBeans(context.getBeanFactory())));
		this.runner.withPropertyValues("spring.cache.type=simple")
			.run((context) -> assertThat(context.getBean(SharedFeature.class).declared())
				.rejects(new DeclaredBeans(context.getBeanFactory())));
	}

	/** Applications with XML have such factories, whose type is not declared. */
	@Test
	void factoryBeanIsNotCreatedBeforePropertiesCanBeBound() {
		BeanDefinition proxy = BeanDefinitionBuilder.genericBeanDefinition(CacheProxyFactoryBean.class)
			.addPropertyValue("target", new ArrayList<>())
			.addPropertyReference("cacheManager", "cacheManager")
			.addPropertyValue("cacheOperationSources", new AnnotationCacheOperationSource())
			.getBeanDefinition();
		this.runner.withPropertyValues("kv.client.request-timeout=7s")
			.withInitializer((context) -> ((BeanDefinitionRegistry) context).registerBeanDefinition("proxy", proxy))
			.run((context) -> assertThat(context.getBean(KvClientProperties.class).getRequestTimeout()).hasSeconds(7));
	}

	@Test
	void needsEnableCaching() {
		this.withoutCaching.run((context) -> assertThat(context).doesNotHaveBean(CacheManager.class));
	}

	@Test
	void startsWithoutAStoreAndWithoutMicrometer() {
		this.runner.withClassLoader(new FilteredClassLoader("io.micrometer.core"))
			.run((context) -> assertThat(context).getBean(CacheManager.class).isInstanceOf(KvCacheManager.class));
	}

	@Test
	void environmentVariableFindsACacheThatOnlyTheCodeNames() {
		SystemEnvironmentPropertySource variables = new SystemEnvironmentPropertySource("test-systemEnvironment",
				Map.of("KV_CACHE_CACHES_EXCHANGERATES_MAXENTRIES", "7"));
		this.runner.withInitializer((context) -> context.getEnvironment().getPropertySources().addFirst(variables))
			.run((context) -> {
				KvCacheProperties properties = context.getBean(KvCacheProperties.class);
				assertThat(properties.settingsOf("exchangeRates").getMaxEntries()).isEqualTo(7);
				assertThat(properties.settingsOf("rates").getMaxEntries()).isNull();
			});
	}

	@ParameterizedTest
	@CsvSource({ "kv.cache.shared=true", "kv.cache.caches.a.shared=true" })
	void sharedCacheNeedsASecretAtTheStart(String property) {
		this.runner.withPropertyValues(property)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("kv.encryption.secret"));
	}

	@Test
	void backsOff() {
		this.runner.withPropertyValues("spring.cache.type=none")
			.run((context) -> assertThat(context).getBean(CacheManager.class).isInstanceOf(NoOpCacheManager.class));
		this.runner.withBean(ConcurrentMapCacheManager.class)
			.run((context) -> assertThat(context).hasSingleBean(CacheManager.class));
	}

	@ParameterizedTest
	@CsvSource({ "spring.cache.redis.time-to-live=30s, PT30S, 10000",
			"'spring.cache.caffeine.spec=maximumSize=5,expireAfterAccess=1m', PT1M, 5",
			"'spring.cache.caffeine.spec=expireAfterWrite=1h,expireAfterAccess=1m', PT1M, 10000",
			"spring.cache.caffeine.spec=expireAfterWrite=1m spring.cache.redis.time-to-live=30s, PT30S, 10000",
			"spring.cache.caffeine.spec=expireAfterWrite=1m kv.cache.timeToLive=2m, PT2M, 10000" })
	void propertiesOfOtherProvidersAreDefaults(String properties, Duration timeToLive, long maxEntries) {
		this.runner.withPropertyValues(properties.split(" ", -1))
			.run((context) -> assertThat(context.getBean(KvCacheProperties.class))
				.extracting("timeToLive", "maxEntries")
				.containsExactly(timeToLive, maxEntries));
	}

	@Test
	void beansForCaffeineAreDefaults() {
		this.runner.withUserConfiguration(ForCaffeine.class).run((context) -> {
			KvCacheProperties properties = context.getBean(KvCacheProperties.class);
			assertThat(properties.getTimeToLive()).hasSeconds(5);
			assertThat(properties.getCaches().get("vets")).extracting("maxEntries").isEqualTo(7L);
		});
	}

	@Test
	void beansForRedisAreDefaults() {
		RedisCacheConfiguration redis = RedisCacheConfiguration.defaultCacheConfig().entryTtl(Duration.ofSeconds(5));
		RedisCacheManagerBuilderCustomizer customizer = (builder) -> builder
			.withCacheConfiguration("vets", redis.entryTtl(Duration.ofSeconds(7)))
			.withCacheConfiguration("owners", redis);
		this.runner.withBean(RedisCacheConfiguration.class, () -> redis)
			.withBean(RedisCacheManagerBuilderCustomizer.class, () -> customizer)
			.withPropertyValues("kv.cache.caches.owners.time-to-live=9s")
			.run((context) -> {
				KvCacheProperties properties = context.getBean(KvCacheProperties.class);
				assertThat(properties.getTimeToLive()).hasSeconds(5);
				assertThat(properties.getCaches()).extractingByKeys("vets", "owners")
					.extracting("timeToLive")
					.containsExactly(Duration.ofSeconds(7), Duration.ofSeconds(9));
			});
	}

	@ParameterizedTest
	@CsvSource({ "spring.cache.caffeine.spec=maximumSize=5, false", "kv.cache.caches.a.copy-values=true, true",
			"spring.cache.redis.time-to-live=30s, true",
			"spring.cache.redis.time-to-live=30s kv.cache.copy-values=false, false" })
	void propertiesForRedisAskForCopies(String properties, boolean copies) {
		this.runner.withPropertyValues(properties.split(" ", -1))
			.run((context) -> assertThat(format(context).copiesAll()).isEqualTo(copies));
	}

	@Test
	void prefixAndNullValuesAreAsInRedis() {
		this.runner
			.withPropertyValues("spring.cache.redis.key-prefix=shop:", "spring.cache.redis.cache-null-values=false")
			.run((context) -> {
				assertThat(format(context).namePrefix()).isEqualTo("shop:");
				assertThatIllegalArgumentException().isThrownBy(() -> format(context).encode(null));
			});
	}

	@Test
	void serializerIsAsInRedis() {
		RedisCacheManagerBuilderCustomizer customizer = (builder) -> builder.cacheDefaults(builder.cacheDefaults()
			.serializeValuesWith(SerializationPair.fromSerializer(new GenericToStringSerializer<>(Long.class))));
		this.runner.withBean(RedisCacheManagerBuilderCustomizer.class, () -> customizer)
			.withPropertyValues("spring.cache.redis.key-prefix=shop:")
			.run((context) -> {
				assertThat(format(context).namePrefix()).isEqualTo("shop:");
				Object kept = format(context).encode(42L);
				assertThat(EncodedValue.sizeBytes(kept)).isEqualTo(2);
				assertThat(EncodedValue.decode(kept)).isEqualTo(42L);
			});
	}

	private static CacheFormat format(ApplicationContext context) {
		return ((CoherentCache) context.getBean(KvCacheManager.class).getCache("a")).parts().format();
	}

	@Test
	void customizersRunBeforeCachesAreCreated() {
		List<String> names = new ArrayList<>();
		CacheManagerCustomizer<KvCacheManager> customizer = (manager) -> names.addAll(manager.getCacheNames());
		this.runner
			.withPropertyValues("spring.cache.cache-names=a", "kv.cache.caches.b.shared=true",
					"kv.encryption.secret=" + UUID.randomUUID())
			.withBean(CacheManagerCustomizer.class, () -> customizer)
			.run((context) -> assertThat(context.getBean(CacheManager.class).getCacheNames()).containsExactly("a",
					"b"));
		assertThat(names).containsExactly("b");
	}

	@ParameterizedTest
	@CsvSource({ "kv.cache.max-staleness, 0", "kv.cache.time-to-live, -1s", "kv.cache.max-entries, -1",
			"kv.cache.caches.a.time-to-live, 0", "kv.cache.max-stalenes, 1s", "kv.cache.caches.a.shard, true" })
	void invalidPropertyFailsTheStart(String name, String value) {
		this.runner.withPropertyValues(name + "=" + value)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(name));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableCaching
	static class Caching {

	}

	@Configuration(proxyBeanMethods = false)
	static class ForCaffeine {

		@Bean
		Caffeine<Object, Object> caffeine() {
			return Caffeine.newBuilder().expireAfterWrite(Duration.ofSeconds(5));
		}

		@Bean
		CacheManagerCustomizer<CaffeineCacheManager> vets() {
			return (manager) -> manager.registerCustomCache("vets", Caffeine.newBuilder().maximumSize(7).build());
		}

	}

}
