package dev.kvserver.spring.cache;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.spring.cache.CacheKeysTests.Name;
import dev.kvserver.spring.cache.FaultyConnection.State;
import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.local.NearCache;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;

import static dev.kvserver.testing.Waiting.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Several instances with one cache. */
@ParameterizedClass(name = "shared: {0}")
@ValueSource(booleans = { false, true })
class CoherenceTests {

	@AutoClose
	private final Instances instances;

	private final Instance one;

	private final Instance other;

	CoherenceTests(boolean shared) {
		this.instances = new Instances(shared);
		this.one = this.instances.start();
		this.other = this.instances.start();
	}

	@Test
	void changesReachOtherInstancesBeforeTheBound() {
		List.of("a", "b", "c").forEach((key) -> this.one.hold(key, "old"));
		this.other.cache().evict("a");
		this.other.cache().put("b", "new");
		await().until(() -> "new".equals(this.one.cache().get("b", () -> "new")));
		assertThat(this.one.cache().get("a")).isNull();
		assertThat(this.one.cache().get("c")).isNotNull();
		this.other.cache().clear();
		await().until(() -> this.one.cache().get("c") == null);
	}

	@Test
	void loadsDoNotEvictEachOther() {
		this.one.hold("a", "one");
		ValueWrapper entry = copy(this.one).find("a");
		Cache call = this.other.cacheable();
		call.get("a");
		call.put("a", "one");
		assertThat(this.one.afterTheBound().get("a")).isNotNull();
		assertThat(copy(this.one).find("a")).isSameAs(entry);
	}

	@Test
	void localKeysAreExactInTheirInstanceAndEvictEachOtherElsewhere() {
		this.other.hold(new Name("a"), "old");
		this.other.hold("text", "kept");
		this.one.cache().put(new Name("A"), "one");
		this.one.cache().put(new Name("b"), "two");
		this.one.cache().evict(new Name("B"));
		assertThat(this.one.afterTheBound().get(new Name("a"), Object.class)).isEqualTo("one");
		assertThat(this.one.cache().get(new Name("b"))).isNull();
		assertThat(this.other.afterTheBound().get(new Name("a"))).isNull();
		assertThat(copy(this.other).find("text")).isNotNull();
	}

	@Test
	void loadOfALocalKeyIsNeitherJoinedByAnotherNorStoredAfterAnEviction() {
		this.one.cache().get(new Name("a"), () -> {
			this.other.cache().evict(new Name("A"));
			assertThat(this.one.afterTheBound().get(new Name("b"), () -> "two")).isEqualTo("two");
			return "old";
		});
		assertThat(this.one.cache().get(new Name("a"))).isNull();
	}

	@Test
	void datesAreKeys() {
		this.other.hold(Date.from(Instant.EPOCH), "old");
		assertThat(this.other.cache().get(Date.from(Instant.EPOCH), String.class)).isEqualTo("old");
		assertThat(this.other.cache().get(Date.from(Instant.ofEpochMilli(1)))).isNull();
		this.one.cache().evict(Date.from(Instant.EPOCH));
		assertThat(this.other.afterTheBound().get(Date.from(Instant.EPOCH))).isNull();
	}

	@Test
	void mutatedKeyIsCleared() {
		List<String> key = new ArrayList<>();
		this.one.hold(key, "old");
		key.add("a");
		this.one.cache().clear();
		key.clear();
		assertThat(this.one.cache().get(key)).isNull();
	}

	@Test
	void keyThatItsLoaderMutatesIsEvicted() {
		for (Object element : List.of("a", new Name("a"))) {
			List<Object> key = new ArrayList<>(List.of(element));
			this.one.cache().get(key, () -> key.add("default"));
			this.one.cache().evict(key);
			assertThat(this.one.cache().get(key)).isNull();
		}
	}

	@Test
	void fallbackAfterATimeoutDoesNotWaitForASilentStore() {
		this.instances.properties().setMaxStaleness(Duration.ofMillis(50));
		Instance silent = this.instances.start();
		silent.connection().set(State.SILENT);
		CompletableFuture<String> call = new CompletableFuture<>();
		CompletableFuture<String> fallback = call
			.exceptionallyCompose((timeout) -> silent.cache().retrieve("a", () -> completedFuture("loaded")));
		var unused = call.orTimeout(1, TimeUnit.MILLISECONDS);
		await("the fallback").until(fallback::isDone);
		assertThat(fallback).isCompletedWithValue("loaded");
	}

	@Test
	void loaderRunsOnTheThreadOfTheCallerAfterAnIdleTime() {
		assertThat(this.one.afterTheBound().retrieve("a")).isNull();
		assertThat(this.one.afterTheBound().retrieve("a", () -> completedFuture(Thread.currentThread().getName())))
			.isCompletedWithValue(Thread.currentThread().getName());
		assertThat(this.one.afterTheBound().retrieve("a")).isCompleted();
	}

	@Test
	void plainRequestsClearACache() {
		List<Object> keys = List.of("a", new Name("a"));
		keys.forEach((key) -> this.one.hold(key, "old"));
		String prefix = this.instances.properties().getPrefix();
		this.other.client().deleteAll(prefix + "misses/books/");
		this.other.client().deleteAll(prefix + "values/books/");
		this.other.client().put(prefix + "changes", "evict books *");
		assertThat(keys).allMatch((key) -> this.one.afterTheBound().get(key) == null);
	}

	@Test
	void instanceSeesItsOwnChangesWithoutItsWatch() {
		this.one.hold("a", "old");
		this.one.hold("b", "old");
		this.one.connection().set(State.WATCH_BEHIND);
		this.other.cache().put("a", "earlier");
		this.one.cache().put("a", "new");
		this.one.cache().evict("b");
		assertThat(this.one.cache().get("a", String.class)).isEqualTo("new");
		assertThat(this.one.cache().get("b", () -> "loaded")).isEqualTo("loaded");
		this.one.connection().set(State.UP);
		assertThat(this.one.afterTheBound().get("a", String.class)).isEqualTo("new");
		assertThat(this.one.cache().get("b", String.class)).isEqualTo("loaded");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void loadIsNotStoredAfterAnEviction(boolean arrivesFirst) {
		Cache call = this.one.cacheable();
		assertThat(call.get("a")).isNull();
		assertThat(this.one.cache().get("b")).isNull();
		this.one.cache().get("c", () -> {
			this.one.connection().set(arrivesFirst ? State.UP : State.WATCH_BEHIND);
			List.of("a", "b", "c").forEach(this.other.cache()::evict);
			await().until(() -> !arrivesFirst || copy(this.one).isEvictedAfter(CacheKeys.id("c"), 0));
			return "old";
		});
		call.put("a", "old");
		this.one.cache().put("b", "old");
		this.one.connection().set(State.UP);
		for (Cache cache : List.of(this.one.afterTheBound(), this.other.afterTheBound())) {
			assertThat(List.of("a", "b", "c")).allMatch((key) -> cache.get(key) == null);
		}
	}

	@Test
	void loadIsNotStoredAfterAPutOrAClear() {
		Cache first = this.one.cacheable();
		Cache second = this.one.cacheable();
		first.get("a");
		this.other.cache().clear();
		second.get("b");
		this.one.cache().put("b", "new");
		first.put("a", "old");
		second.put("b", "old");
		assertThat(this.one.afterTheBound().get("a")).isNull();
		assertThat(this.one.cache().get("b", String.class)).isEqualTo("new");
	}

	@Test
	void callerDoesNotJoinALoadThatBeganBeforeItsEviction() {
		CompletableFuture<String> old = new CompletableFuture<>();
		CompletableFuture<?> loading = new CompletableFuture<>();
		CompletableFuture<String> first = this.one.cache().retrieve("a", () -> {
			loading.complete(null);
			return old;
		});
		loading.join();
		this.one.cache().evict("a");
		CompletableFuture<String> second = this.one.cache().retrieve("a", () -> completedFuture("new"));
		old.complete("old");
		assertThat(first.join()).isEqualTo("old");
		assertThat(second.join()).isEqualTo("new");
	}

	@ParameterizedTest
	@EnumSource(names = { "DOWN", "SILENT", "WATCH_BEHIND" })
	void copyIsNotUsedBeyondTheBound(State fault) {
		Instance cut = this.instances.start(Instances.SHORT_TIMEOUT);
		cut.hold("a", "old");
		cut.connection().set(fault);
		this.other.cache().evict("a");
		assertThat(cut.cache().get("a", String.class)).isEqualTo("old");
		assertThat(cut.afterTheBound().get("a")).isNull();
		assertThat(cut.cache().get("a", () -> "loaded")).isEqualTo("loaded");
		assertThat(cut.cache().retrieve("a", () -> completedFuture("again")).join()).isEqualTo("again");
		cut.connection().set(State.UP);
		cut.hold("a", "new");
		assertThat(cut.cache().get("a", String.class)).isEqualTo("new");
	}

	@Test
	void copyIsEmptiedIfChangesWereCompacted() {
		this.one.hold("a", "old");
		this.one.connection().set(State.WATCH_BEHIND);
		this.other.cache().evict("a");
		this.one.connection()
			.replaceMissedResponses(WatchResponse.newBuilder().setCanceled(true).setCompactRevision(9).build());
		this.one.connection().set(State.UP);
		assertThat(this.one.cache().get("a")).isNull();
	}

	@Test
	void copyIsEmptiedIfTheKeysAreDeleted() {
		this.other.cache().evict("b");
		this.one.hold("a", "old");
		this.other.client().deleteAll(this.instances.properties().getPrefix());
		await().until(() -> this.one.cache().get("a") == null);
	}

	@Test
	void lossOfDataIsNoticedWithoutTheWatch() {
		this.other.cache().evict("b");
		this.one.hold("a", "old");
		this.one.connection().set(State.WATCH_BEHIND);
		this.other.client().deleteAll(this.instances.properties().getPrefix());
		this.one.timer().skip(Instances.STALENESS);
		CompletableFuture<String> value = this.one.retrieveInBackground("a", "new");
		await("an empty copy").until(() -> copy(this.one).size() == 0);
		this.one.connection().set(State.UP);
		assertThat(value.join()).isEqualTo("new");
	}

	@Test
	void failedChangeIsReportedAndRepeatedAsAnEviction() {
		List.of("a", "b").forEach((key) -> this.one.hold(key, "old"));
		List.of("a", "b").forEach((key) -> this.other.hold(key, "old"));
		this.one.connection().set(State.DOWN);
		assertThatExceptionOfType(KvException.class).isThrownBy(() -> this.one.cache().evict("a"));
		assertThatExceptionOfType(KvException.class).isThrownBy(() -> this.one.cache().put("b", "new"));
		assertThat(((CoherentCache) this.one.cache()).parts().writer().failureCount()).isEqualTo(2);
		this.one.connection().set(State.UP);
		assertThat(this.one.cache().get("a")).isNull();
		assertThat(this.one.cache().get("b")).isNull();
		await().until(() -> this.other.cache().get("a") == null && this.other.cache().get("b") == null);
		this.one.hold("a", "new");
	}

	@Test
	void manyFailedEvictionsBecomeOneClear() {
		this.other.hold("a", "old");
		this.one.connection().set(State.DOWN);
		IntStream.range(0, 1100).forEach(this.one.nonBlocking()::evict);
		this.one.connection().set(State.UP);
		await().until(() -> this.other.cache().get("a") == null);
		this.one.hold(1, "new");
	}

	@Test
	void changesThatDoNotBlockKeepTheirOrder() {
		this.one.hold("a", "old");
		this.one.nonBlocking().put("a", "new");
		assertThat(this.one.cache().get("a", String.class)).isEqualTo("new");
		CompletableFuture<?> overtaken = this.one.connection().delayNextPutOrTransaction();
		this.one.nonBlocking().put("a", "overtaken");
		await().until(() -> overtaken.getNumberOfDependents() > 0);
		this.one.cache().evict("a");
		overtaken.complete(null);
		this.one.hold("a", "loaded");
		assertThat(this.one.cache().get("a", String.class)).isEqualTo("loaded");
	}

	@Test
	void evictionsLeaveOneKey() {
		IntStream.range(0, 20).forEach(this.one.cache()::evict);
		assertThat(this.one.client().getAll(this.instances.properties().getPrefix())).hasSize(1);
	}

	/**
	 * Each instance reads at least what it has written, and in the end the last value.
	 */
	@Test
	void racingLoadsAndEvictionsEndWithTheLastValue() {
		AtomicInteger database = new AtomicInteger();
		List<CompletableFuture<Void>> threads = Stream.of(this.one, this.one, this.other, this.other)
			.map((instance) -> CompletableFuture.runAsync(() -> {
				for (int i = 0; i < 20; i++) {
					int written = database.incrementAndGet();
					instance.cache().evict("a");
					assertThat((i % 2 == 0) ? instance.cache().get("a", database::get) : read(instance, database))
						.isGreaterThanOrEqualTo(written);
				}
			}, (task) -> new Thread(task).start()))
			.toList();
		threads.forEach(CompletableFuture::join);
		assertThat(this.one.afterTheBound().get("a", database::get)).isEqualTo(80);
		assertThat(this.other.afterTheBound().get("a", database::get)).isEqualTo(80);
	}

	private static Integer read(Instance instance, AtomicInteger database) {
		Cache call = instance.cacheable();
		Integer value = call.get("a", Integer.class);
		if (value == null) {
			value = database.get();
			call.put("a", value);
		}
		return value;
	}

	private static NearCache copy(Instance instance) {
		return ((CoherentCache) instance.cache()).parts().copy();
	}

}
