package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.cache.actuate.endpoint.CachesEndpoint;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** An application with annotated methods, and the test fixtures. */
@SpringBootTest(properties = { "spring.cache.cache-names=books", "kv.cache.caches.prices.shared=true",
		"kv.cache.caches.prices.time-to-live=1h", "kv.cache.max-staleness=5m",
		"management.endpoints.web.exposure.include=caches" })
@AutoConfigureTestKv
class CachingApplicationTests {

	@Autowired
	private Library library;

	@Autowired
	private TestKv kv;

	@RepeatedTest(2)
	void eachTestBeginsWithEmptyCaches() {
		assertThat(this.library.book(1, () -> "first")).isEqualTo("first");
		assertThat(this.library.book(1, () -> "second")).isEqualTo("first");
		this.kv.reset();
		assertThat(this.library.book(1, () -> "third")).isEqualTo("third");
	}

	@Test
	void valuesAreSharedAfterTheirLeasesWereRevoked() {
		this.library.price(1, () -> "old");
		this.kv.reset();
		assertThat(this.library.price(1, () -> "new")).isEqualTo("new");
		assertThat(this.kv.dump()).containsKey("caches/values/prices/Long:1");
	}

	@Test
	void loadsAreNotAnnounced() {
		this.library.book(1, () -> "one");
		this.library.ofNamedManager(2, () -> "two");
		this.library.mono(3, Mono.just("three")).block();
		assertThat(this.kv.dump()).isEmpty();
		assertThat(this.library.book(2, () -> "loaded")).isEqualTo("two");
		assertThat(this.library.book(3, () -> "loaded")).isEqualTo("three");
	}

	@Test
	void changeAfterAMissWithoutAValueIsAnnounced() {
		this.library.ofNamedManager(1, () -> "not to be cached");
		assertThat(this.library.ofNamedManager(1, () -> "not to be cached either")).endsWith("either");
		this.library.update(1, "new");
		assertThat(this.kv.dump()).containsEntry("caches/changes", "put books Long:1");
		assertThat(this.library.book(1, () -> "loaded")).isEqualTo("new");
	}

	@Test
	void loadIsNotStoredAfterAnEviction() {
		this.library.book(1, () -> {
			this.library.delete(1);
			return "old";
		});
		assertThat(this.library.book(1, () -> "new")).isEqualTo("new");
		CompletableFuture<String> old = new CompletableFuture<>();
		CompletableFuture<String> loading = this.library.mono(2, Mono.fromFuture(old)).toFuture();
		this.library.delete(2);
		old.complete("old");
		assertThat(loading.join()).isEqualTo("old");
		assertThat(this.library.book(2, () -> "new")).isEqualTo("new");
	}

	@Test
	void reactiveMethodDoesNotWaitForTheStore() {
		this.library.book(1, () -> "old");
		HeldCall held = this.kv.delay(KvMethod.TXN);
		this.library.updateMono(1, "new").block();
		CompletableFuture<String> read = this.library.mono(1, Mono.just("loaded")).toFuture();
		held.release();
		assertThat(read.join()).isEqualTo("new");
	}

	@Test
	void asynchronousMethodRunsOnTheThreadOfItsCaller() {
		assertThat(this.library.threadName(1)).isCompletedWithValue(Thread.currentThread().getName());
	}

	@Test
	void handlerOfTheApplicationAcceptsAValueThatCannotBeStored() {
		assertThat(this.library.thread()).isSameAs(Thread.currentThread());
	}

	@Test
	void clockExpiresEntriesAndMarkers() {
		this.library.book(1, () -> "old");
		this.library.price(1, () -> "old");
		this.kv.advance(Duration.ofMinutes(6));
		assertThat(this.library.book(1, () -> "new")).isEqualTo("old");
		assertThat(this.kv.dump().keySet()).filteredOn((key) -> !key.startsWith("caches/budget/"))
			.containsExactly("caches/values/prices/Long:1");
		this.kv.advance(Duration.ofMinutes(4));
		assertThat(this.library.book(1, () -> "new")).isEqualTo("new");
		assertThat(this.library.price(1, () -> "new")).isEqualTo("old");
		this.kv.advance(Duration.ofMinutes(50));
		assertThat(this.library.price(1, () -> "new")).isEqualTo("new");
		this.kv.advance(Duration.ofMinutes(61));
		assertThat(this.kv.dump()).isEmpty();
	}

	@Test
	void failureOfTheStoreOnlyFailsChanges() {
		this.kv.failNext(KvMethod.TXN, EtcdError.NO_LEADER);
		assertThat(this.library.price(1, () -> "loaded")).isEqualTo("loaded");
		this.kv.failNext(KvMethod.PUT, EtcdError.NO_LEADER);
		assertThatExceptionOfType(KvException.class).isThrownBy(() -> this.library.delete(1));
	}

	@Test
	void hasMetersAndTheEndpoint(@Autowired MeterRegistry registry, @Autowired CachesEndpoint endpoint) {
		FunctionCounter hits = registry.get("cache.gets").tags("cache", "books", "result", "hit").functionCounter();
		FunctionCounter misses = registry.get("cache.gets").tags("cache", "books", "result", "miss").functionCounter();
		double hitsBefore = hits.count();
		double missesBefore = misses.count();
		IntStream.range(0, 3).forEach((i) -> this.library.book(1, () -> "old"));
		assertThat(hits.count() - hitsBefore).isEqualTo(2);
		assertThat(misses.count() - missesBefore).isEqualTo(1);
		assertThat(registry.get("cache.size").tags("cache", "books").gauge().value()).isEqualTo(1);
		assertThat(registry.get("kv.cache.changes.failed").functionCounters()).hasSize(2);
		assertThat(endpoint.cache("prices", null)).isNotNull();
		assertThat(endpoint.clearCache("books", null)).isTrue();
		assertThat(this.library.book(1, () -> "new")).isEqualTo("new");
	}

	@SpringBootConfiguration
	@EnableAutoConfiguration
	@EnableCaching
	@Import(Library.class)
	static class Application implements CachingConfigurer {

		/** Only accepts failures of puts. */
		@Override
		public CacheErrorHandler errorHandler() {
			return new SimpleCacheErrorHandler() {

				@Override
				public void handleCachePutError(RuntimeException failure, Cache cache, Object key,
						@Nullable Object value) {
				}

			};
		}

	}

	@CacheConfig("books")
	static class Library {

		@Cacheable(key = "#id")
		public String book(long id, Supplier<String> database) {
			return database.get();
		}

		@Cacheable(key = "#id", cacheManager = "cacheManager", unless = "#result.startsWith('not')")
		public String ofNamedManager(long id, Supplier<String> database) {
			return database.get();
		}

		@Cacheable(key = "#id")
		public Mono<String> mono(long id, Mono<String> database) {
			return database;
		}

		@Cacheable(cacheNames = "prices", key = "#id", sync = true)
		public String price(long id, Supplier<String> database) {
			return database.get();
		}

		@Cacheable("prices")
		public CompletableFuture<String> threadName(long id) {
			return CompletableFuture.completedFuture(Thread.currentThread().getName());
		}

		@Cacheable(cacheNames = "prices", sync = true)
		public Thread thread() {
			return Thread.currentThread();
		}

		@CachePut(key = "#id")
		public String update(long id, String title) {
			return title;
		}

		@CachePut(key = "#id", cacheManager = "cacheManager")
		public Mono<String> updateMono(long id, String title) {
			return Mono.just(title);
		}

		@CacheEvict(cacheManager = "cacheManager")
		public void delete(long id) {
		}

	}

}
