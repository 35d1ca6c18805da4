package dev.kvserver.coexistence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;

import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.cache.KvBesideJCacheAutoConfiguration;
import dev.kvserver.spring.cache.KvCacheAutoConfiguration;
import dev.kvserver.spring.cache.KvCacheManager;
import org.ehcache.config.builders.CacheConfigurationBuilder;
import org.ehcache.config.builders.ExpiryPolicyBuilder;
import org.ehcache.config.builders.ResourcePoolsBuilder;
import org.ehcache.expiry.ExpiryPolicy;
import org.ehcache.jsr107.Eh107Configuration;
import org.ehcache.jsr107.EhcacheCachingProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The cache module in an application that also uses JCache, as Hibernate does. */
@Tag("integration")
class JCacheTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withPropertyValues("kv.client.endpoints=127.0.0.1:1",
				"spring.cache.jcache.provider=" + CaffeineCachingProvider.class.getName())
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
	@ExtendWith(OutputCaptureExtension.class)
	void expiryOfEhcacheIsAdopted(@TempDir Path directory, CapturedOutput output) throws IOException {
		Path file = Files.writeString(directory.resolve("ehcache.xml"), """
				<config xmlns="http://www.ehcache.org/v3">
					<cache alias="short"><expiry><ttl unit="millis">1</ttl></expiry><heap>10</heap></cache>
					<cache alias="idle"><expiry><tti unit="millis">1</tti></expiry><heap>10</heap></cache>
					<cache alias="eternal"><expiry><none/></expiry><heap>10</heap></cache>
				</config>""");
		ExpiryPolicy<Object, Object> ofTheValue = ExpiryPolicyBuilder.expiry()
			.create((key, value) -> Duration.parse(value.toString()))
			.build();
		JCacheManagerCustomizer variable = (manager) -> manager.createCache("variable",
				Eh107Configuration.fromEhcacheCacheConfiguration(CacheConfigurationBuilder
					.newCacheConfigurationBuilder(Object.class, Object.class, ResourcePoolsBuilder.heap(10))
					.withExpiry(ofTheValue)));
		assertExpiries(
				this.runner.withBean(JCacheManagerCustomizer.class, () -> variable)
					.withPropertyValues("spring.cache.jcache.provider=" + EhcacheCachingProvider.class.getName(),
							"spring.cache.jcache.config=" + file.toUri()),
				List.of("short", "idle"), List.of("eternal", "variable"));
		assertThat(output).containsOnlyOnce("whose expiry cannot be read").contains("caches[variable].time-to-live");
	}

	@Test
	void expiryOfAnotherProviderIsAdopted() {
		JCacheManagerCustomizer caches = (manager) -> {
			manager.createCache("eternal", new MutableConfiguration<>());
			manager.createCache("short", new MutableConfiguration<>().setExpiryPolicyFactory(
					CreatedExpiryPolicy.factoryOf(new javax.cache.expiry.Duration(TimeUnit.MILLISECONDS, 1))));
		};
		assertExpiries(this.runner.withBean(JCacheManagerCustomizer.class, () -> caches), List.of("short"),
				List.of("eternal"));
	}

	private static void assertExpiries(ApplicationContextRunner application, List<String> expiring,
			List<String> lasting) {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient client = KvClient.builder(server.store()).build()) {
			application.withBean(KvClient.class, () -> client)
				.withPropertyValues("kv.cache.max-staleness=5m")
				.run((context) -> {
					CacheManager caches = context.getBean(CacheManager.class);
					lasting.forEach((name) -> requireNonNull(caches.getCache(name)).put("key", "value"));
					for (String name : expiring) {
						Cache cache = requireNonNull(caches.getCache(name));
						cache.put("key", "value");
						await("the expiry in " + name).until(() -> cache.get("key") == null);
					}
					assertThat(lasting).allMatch((name) -> requireNonNull(caches.getCache(name)).get("key") != null);
				});
		}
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
