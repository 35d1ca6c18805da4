package dev.kvserver.spring.cache;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueRetrievalException;
import org.springframework.cache.Cache.ValueWrapper;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What Spring expects of any cache. */
@ParameterizedClass(name = "shared: {0}")
@ValueSource(booleans = { false, true })
class CacheContractTests {

	@AutoClose
	private final Instances instances;

	private final Instance instance;

	private final Cache cache;

	CacheContractTests(boolean shared) {
		this.instances = new Instances(shared);
		this.instance = this.instances.start();
		this.cache = this.instance.cache();
	}

	@Test
	void hasANameAndANativeCache() {
		assertThat(this.cache.getName()).isEqualTo("books");
		assertThat(this.cache.getNativeCache()).isNotNull().isSameAs(this.instance.cache().getNativeCache());
		assertThat(this.instance.manager().getCacheNames()).containsExactly("books");
	}

	@Test
	void returnsWhatWasPut() {
		assertThat(this.cache.get("a")).isNull();
		assertThat(this.cache.get("a", String.class)).isNull();
		this.cache.put("a", "one");
		assertThat(this.cache.get("a")).extracting(ValueWrapper::get).isEqualTo("one");
		assertThat(this.cache.get("a", String.class)).isEqualTo("one");
		assertThat(this.cache.get("a", Object.class)).isEqualTo("one");
		assertThat(this.cache.get("a", (Class<?>) null)).isEqualTo("one");
		assertThatIllegalStateException().isThrownBy(() -> this.cache.get("a", Integer.class));
	}

	@Test
	void nullIsAValue() {
		this.cache.put("a", null);
		assertThat(this.cache.get("a")).isNotNull().extracting(ValueWrapper::get).isNull();
		assertThat(this.cache.get("a", String.class)).isNull();
		assertThat(this.cache.get("a", () -> "loaded")).isNull();
		assertThat(this.cache.<String>get("b", () -> null)).isNull();
		assertThat(this.cache.get("b")).isNotNull().extracting(ValueWrapper::get).isNull();
	}

	@Test
	void putIfAbsentKeepsTheFirstValue() {
		assertThat(this.cache.putIfAbsent("a", "one")).isNull();
		assertThat(this.cache.putIfAbsent("a", "two")).extracting(ValueWrapper::get).isEqualTo("one");
		assertThat(this.cache.get("a", String.class)).isEqualTo("one");
		assertThat(this.cache.putIfAbsent("b", null)).isNull();
		assertThat(this.cache.putIfAbsent("b", "two")).isNotNull().extracting(ValueWrapper::get).isNull();
	}

	@Test
	void evictsOneKey() {
		this.cache.put("a", "one");
		this.cache.put("b", "two");
		this.cache.evict("a");
		assertThat(this.cache.get("a")).isNull();
		assertThat(this.cache.evictIfPresent("a")).isFalse();
		assertThat(this.cache.evictIfPresent("b")).isTrue();
		assertThat(this.cache.get("b")).isNull();
	}

	@Test
	void clearsOneCache() {
		Cache other = this.instance.manager().getCache("books/old");
		other.put("a", "other");
		this.cache.put("a", "one");
		this.cache.put("b", "two");
		this.cache.clear();
		assertThat(this.cache.get("a")).isNull();
		assertThat(this.cache.get("b")).isNull();
		assertThat(this.cache.invalidate()).isFalse();
		this.cache.put("b", "three");
		assertThat(this.cache.invalidate()).isTrue();
		assertThat(this.cache.get("b")).isNull();
		assertThat(other.get("a", String.class)).isEqualTo("other");
	}

	@Test
	void loadsOnlyWhatIsMissing() {
		assertThat(this.cache.get("a", () -> "one")).isEqualTo("one");
		assertThat(this.cache.get("a", () -> "two")).isEqualTo("one");
	}

	@Test
	void failedLoadIsReportedAndNotStored() {
		Exception failure = new CompletionException(new IOException("no database"));
		assertThatExceptionOfType(ValueRetrievalException.class).isThrownBy(() -> this.cache.get("a", () -> {
			throw failure;
		})).satisfies((thrown) -> assertThat(thrown.getCause()).isSameAs(failure));
		assertThat(this.cache.get("a", () -> "one")).isEqualTo("one");
	}

	@Test
	void loaderThatAsksForItsOwnKeyFails() {
		assertThatExceptionOfType(ValueRetrievalException.class)
			.isThrownBy(() -> this.cache.get("a", () -> this.cache.get("a", () -> "inner")))
			.withCauseInstanceOf(IllegalStateException.class);
	}

	@Test
	void concurrentCallersShareOneLoad() {
		AtomicInteger loads = new AtomicInteger();
		List<CompletableFuture<Integer>> callers = Stream
			.generate(() -> CompletableFuture.supplyAsync(() -> this.cache.get("a", loads::incrementAndGet),
					(task) -> new Thread(task).start()))
			.limit(10)
			.toList();
		assertThat(callers).extracting(CompletableFuture::join).containsOnly(1);
	}

	@Test
	void retrievesWithoutALoader() {
		CompletableFuture<?> miss = this.cache.retrieve("a");
		assertThat((miss != null) ? miss.join() : null).isNull();
		this.cache.put("a", null);
		assertThat(requireNonNull(this.cache.retrieve("a")).join()).isInstanceOfSatisfying(ValueWrapper.class,
				(found) -> assertThat(found.get()).isNull());
	}

	@Test
	void retrievalsShareOneLoadThatNoCallerCanCancel() {
		CompletableFuture<String> loaded = new CompletableFuture<>();
		CompletableFuture<?> loading = new CompletableFuture<>();
		CompletableFuture<String> first = this.cache.retrieve("a", () -> {
			loading.complete(null);
			return loaded;
		});
		loading.join();
		CompletableFuture<String> second = this.cache.retrieve("a", () -> completedFuture("two"));
		first.cancel(true);
		loaded.complete("one");
		assertThat(second.join()).isEqualTo("one");
		assertThat(this.cache.get("a", String.class)).isEqualTo("one");
	}

	@Test
	void failedRetrievalIsReportedAndNotStored() {
		IOException failure = new IOException("no database");
		assertThatThrownBy(this.cache.retrieve("a", () -> CompletableFuture.failedFuture(failure))::join)
			.hasCause(failure);
		assertThatThrownBy(this.cache.retrieve("a", () -> {
			throw new UncheckedIOException(failure);
		})::join).hasRootCause(failure);
		assertThat(this.cache.retrieve("a", () -> completedFuture("one")).join()).isEqualTo("one");
	}

	@Test
	void entriesExpire() {
		this.cache.put("a", "one");
		this.instance.timer().advance(Instances.TIME_TO_LIVE.minusHours(1));
		assertThat(this.cache.get("a")).isNotNull();
		this.instance.timer().advance(Duration.ofHours(2));
		assertThat(this.cache.get("a")).isNull();
	}

	@Test
	void numberOfEntriesIsLimited() {
		this.instances.properties().setMaxEntries(2);
		CoherentCache small = (CoherentCache) this.instance.manager().getCache("small");
		IntStream.range(0, 10).forEach((key) -> small.put(key, "value"));
		await().until(() -> small.parts().copy().size() == 2 && small.parts().copy().displacedCount() == 8);
	}

	@Test
	void onlySharedCachesHandOutCopiesByDefault() {
		List<String> value = new ArrayList<>();
		this.cache.put("a", value);
		assertThat(this.cache.get("a", Object.class) == value).isEqualTo(!this.instances.properties().isShared());
	}

	@Test
	void noCallerCanChangeACopiedValue() {
		this.instances.properties().setCopyValues(!this.instances.properties().isShared());
		Cache copying = this.instance.manager().getCache("copying");
		List<String> value = new ArrayList<>(List.of("kept"));
		copying.put("put", value);
		copying.put(new CacheKeysTests.Name("local"), value);
		assertThat(copying.get("loaded", () -> value)).isSameAs(value);
		CompletableFuture<List<String>> loading = new CompletableFuture<>();
		CompletableFuture<List<String>> owner = copying.retrieve("retrieved", () -> loading);
		CompletableFuture<List<String>> waiter = copying.retrieve("retrieved", () -> loading);
		loading.complete(value);
		owner.join().clear();
		assertThat(waiter.join()).containsExactly("kept");
		for (Object key : List.of("put", new CacheKeysTests.Name("local"), "loaded", "retrieved")) {
			requireNonNull(copying.get(key, List.class)).clear();
			requireNonNull(copying.get(key, () -> value)).clear();
			copying.retrieve(key, () -> loading).join().clear();
			assertThat(copying.get(key, Object.class)).isEqualTo(List.of("kept"));
		}
	}

	@Test
	void hitSendsNoRequest() {
		this.cache.put("a", "one");
		int requests = this.instance.connection().requestCount();
		assertThat(this.cache.get("a", String.class)).isEqualTo("one");
		assertThat(this.instance.connection().requestCount()).isEqualTo(requests);
	}

}
