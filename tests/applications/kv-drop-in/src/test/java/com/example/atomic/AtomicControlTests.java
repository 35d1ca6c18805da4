package com.example.atomic;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.cache.KvCacheManager;
import dev.kvserver.spring.cache.KvCacheProperties;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Two instances race for a counter or an entry. The controls are Redis's commands. */
@SpringBootTest(webEnvironment = WebEnvironment.NONE, properties = "kv.server.listen.enabled=false")
class AtomicControlTests {

	private final String key = UUID.randomUUID().toString();

	@Autowired
	private Instance one;

	@Autowired
	private Instance other;

	@Test
	void deletionLeavesNothing() {
		race(this::add500);
		assertThat(this.one.get(this.key)).isEqualTo(1_000);
		assertThat(race((instance) -> instance.delete(this.key))).containsExactlyInAnyOrder(true, false);
		assertThat(this.one.get(this.key)).isZero();
		assertThat(race((instance) -> instance.increment(this.key))).containsExactlyInAnyOrder(1L, 2L);
	}

	@Test
	void eachAdditionComesBeforeOrAfterASet() {
		List<Long> results = race((instance) -> IntStream.range(0, 500).mapToObj((i) -> {
			if (i == 250 && instance.equals(this.one)) {
				instance.set(this.key, 10_000);
			}
			return instance.increment(this.key);
		}).toList()).stream().flatMap(List::stream).sorted().toList();
		long after = this.one.get(this.key) - 10_000;
		assertThat(results).isEqualTo(LongStream
			.concat(LongStream.rangeClosed(1, 1_000 - after), LongStream.rangeClosed(10_001, 10_000 + after))
			.boxed()
			.toList());
	}

	@Test
	void additionsKeepAnExpiryAndASetRemovesIt() {
		String lasting = this.key + "-lasting";
		assertThat(this.one.expire(this.key, Duration.ofSeconds(1))).isFalse();
		race(this::add500);
		this.one.set(lasting, 1, Duration.ofSeconds(1));
		this.other.set(lasting, 7);
		assertThat(this.one.expire(this.key, Duration.ofSeconds(1))).isTrue();
		Waiting.await("a new counter").until(() -> this.other.increment(this.key) == 1);
		assertThat(this.one.increment(this.key)).isEqualTo(2);
		assertThat(this.one.get(lasting)).isEqualTo(7);
	}

	@Test
	void onlyOneInstanceStoresOrRemovesAnEntry() {
		for (int i = 0; i < 50; i++) {
			assertThat(race((instance) -> instance.putEntry(this.key))).containsExactlyInAnyOrder(true, false);
			assertThat(race((instance) -> instance.hasEntry(this.key))).containsOnly(true);
			assertThat(race((instance) -> instance.evictEntry(this.key))).containsExactlyInAnyOrder(true, false);
		}
	}

	private List<Long> add500(Instance instance) {
		return Stream.generate(() -> instance.increment(this.key)).limit(500).toList();
	}

	private <T> List<T> race(Function<Instance, T> call) {
		Phaser start = new Phaser(2);
		List<CompletableFuture<T>> calls = Stream.of(this.one, this.other)
			.map((instance) -> CompletableFuture.supplyAsync(() -> {
				start.arriveAndAwaitAdvance();
				return call.apply(instance);
			}, (task) -> new Thread(task).start()))
			.toList();
		return calls.stream().map(CompletableFuture::join).toList();
	}

	interface Instance {

		long get(String key);

		long increment(String key);

		void set(String key, long value);

		void set(String key, long value, Duration time);

		boolean delete(String key);

		boolean expire(String key, Duration time);

		boolean putEntry(String key);

		boolean hasEntry(String key);

		boolean evictEntry(String key);

	}

	static class OnRedis implements Instance {

		private final StringRedisTemplate redis;

		OnRedis(ApplicationContext context) {
			this.redis = context.getBean(StringRedisTemplate.class);
		}

		@Override
		public long get(String key) {
			return Long.parseLong(Objects.requireNonNullElse(this.redis.opsForValue().get(key), "0"));
		}

		@Override
		public long increment(String key) {
			return requireNonNull(this.redis.opsForValue().increment(key));
		}

		@Override
		public void set(String key, long value) {
			this.redis.opsForValue().set(key, Long.toString(value));
		}

		@Override
		public void set(String key, long value, Duration time) {
			this.redis.opsForValue().set(key, Long.toString(value), time);
		}

		@Override
		public boolean delete(String key) {
			return this.redis.delete(key);
		}

		@Override
		public boolean expire(String key, Duration time) {
			return this.redis.expire(key, time);
		}

		@Override
		public boolean putEntry(String key) {
			return this.redis.opsForValue().setIfAbsent(key, "value");
		}

		@Override
		public boolean hasEntry(String key) {
			return this.redis.hasKey(key);
		}

		@Override
		public boolean evictEntry(String key) {
			return delete(key);
		}

	}

	static class OnKv implements Instance, AutoCloseable {

		private final KvClient client;

		private final KvCounters counters;

		private final KvCacheManager caches;

		OnKv(ApplicationContext context) {
			this.client = KvClient.builder(context.getBean(KvClient.class).store())
				.secrets(() -> List.of(GeneratedSecrets.ofProcess()))
				.namespace("instances/")
				.build();
			this.counters = new KvCounters(this.client);
			KvCacheProperties properties = new KvCacheProperties();
			properties.setShared(true);
			this.caches = new KvCacheManager(this.client, properties);
		}

		@Override
		public void close() {
			this.caches.close();
			this.client.close();
		}

		@Override
		public long get(String key) {
			return this.counters.counter(key).get();
		}

		@Override
		public long increment(String key) {
			return this.counters.counter(key).incrementAndGet();
		}

		@Override
		public void set(String key, long value) {
			this.counters.counter(key).set(value);
		}

		@Override
		public void set(String key, long value, Duration time) {
			this.counters.counter(key).set(value, time);
		}

		@Override
		public boolean delete(String key) {
			return this.counters.counter(key).delete();
		}

		@Override
		public boolean expire(String key, Duration time) {
			return this.counters.counter(key).expire(time);
		}

		@Override
		public boolean putEntry(String key) {
			return this.caches.getCache("tokens").putIfAbsent(key, "value") == null;
		}

		@Override
		public boolean hasEntry(String key) {
			return this.caches.getCache("tokens").get(key) != null;
		}

		@Override
		public boolean evictEntry(String key) {
			return this.caches.getCache("tokens").evictIfPresent(key);
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	static class Application {

		@Bean
		Instance one(ApplicationContext context) {
			return context.getEnvironment().matchesProfiles("reference") ? new OnRedis(context) : new OnKv(context);
		}

		@Bean
		Instance other(ApplicationContext context) {
			return one(context);
		}

	}

}
