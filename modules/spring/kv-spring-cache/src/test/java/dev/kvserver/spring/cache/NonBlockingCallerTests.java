package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.spring.cache.FaultyConnection.State;
import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import dev.kvserver.spring.cache.internal.view.CoherentCache.Caller;
import io.netty.util.concurrent.FastThreadLocalThread;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import reactor.core.scheduler.Schedulers;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

/** An event loop goes on while the store does not respond. */
class NonBlockingCallerTests {

	@AutoClose
	private final Instances instances = new Instances(true);

	private final Instance one = this.instances.start();

	private final Instance other = this.instances.start();

	@Test
	void lookupCompletesWhenTheStoreResponds() {
		this.other.cache().put("a", "shared");
		this.one.hold("b", "confirmed");
		CompletableFuture<?> response = this.one.connection().delayNextPutOrTransaction();
		CompletableFuture<?> lookup = onEventLoop(() -> requireNonNull(this.one.cache().retrieve("a")));
		assertThat(lookup).isNotDone();
		response.complete(null);
		assertThat(((ValueWrapper) lookup.join()).get()).isEqualTo("shared");
	}

	@Test
	void loadIsSharedAfterALateMiss() {
		this.one.hold("b", "confirmed");
		CompletableFuture<?> response = this.one.connection().delayNextPutOrTransaction();
		CompletableFuture<String> load = onEventLoop(
				() -> this.one.cache().retrieve("a", () -> completedFuture("one")));
		assertThat(load).isNotDone();
		response.complete(null);
		assertThat(load.join()).isEqualTo("one");
		assertThat(this.other.cache().get("a", () -> "two")).isEqualTo("one");
	}

	/** Reactor's automatic propagation of its context installs such a hook. */
	@Test
	void loaderHasWhatReactorsHooksPassOn() {
		ThreadLocal<String> tenant = ThreadLocal.withInitial(() -> "none");
		Schedulers.onScheduleHook("tenant", (task) -> {
			String captured = tenant.get();
			return () -> {
				tenant.set(captured);
				task.run();
			};
		});
		try {
			this.one.hold("b", "confirmed");
			CompletableFuture<?> response = this.one.connection().delayNextPutOrTransaction();
			CompletableFuture<String> load = onEventLoop(() -> {
				tenant.set("acme");
				return this.one.cache().retrieve("a", () -> completedFuture(tenant.get()));
			});
			response.complete(null);
			assertThat(load.join()).isEqualTo("acme");
		}
		finally {
			Schedulers.resetOnScheduleHook("tenant");
		}
	}

	@Test
	void loadsWithoutASilentStore() {
		Instance cut = this.instances.start(Instances.SHORT_TIMEOUT);
		cut.connection().set(State.SILENT);
		assertThat(onEventLoop(() -> cut.cache().retrieve("a", () -> completedFuture("loaded"))).join())
			.isEqualTo("loaded");
	}

	@Test
	void blockingMethodsDoWithoutTheStore() {
		this.one.hold("a", "old");
		this.one.connection().set(State.SILENT);
		Cache cache = this.one.cache();
		assertThat(onEventLoop(() -> {
			cache.evict("a");
			assertThat(cache.get("a")).isNull();
			cache.put("b", "put");
			assertThat(cache.get("b", String.class)).isEqualTo("put");
			assertThat(cache.get("c", () -> "loaded")).isEqualTo("loaded");
			assertThat(cache.get("c", () -> "again")).isEqualTo("loaded");
			cache.clear();
			return Optional.ofNullable(cache.get("c"));
		})).isEmpty();
	}

	@Test
	void lookupThatCannotWaitKeepsTheCopyConfirmed() {
		this.instances.properties().setMaxStaleness(Duration.ofMillis(100));
		Instance idle = this.instances.start();
		onEventLoop(() -> Optional.ofNullable(idle.cache().get("a")));
		await("checks without lookups").until(() -> idle.connection().requestCount() > 8);
	}

	/** Spring asks no further cache once it has an incomplete future. */
	@Test
	void loadWithoutALookupIsStoredUnlessItWasEvicted() {
		this.one.hold("c", "confirmed");
		Cache call = ((CoherentCache) this.one.cache()).forInvocation(Caller.CACHEABLE, false);
		this.one.cache().evict("b");
		call.put("a", "loaded");
		call.put("b", "old");
		assertThat(this.one.cache().get("a", String.class)).isEqualTo("loaded");
		assertThat(this.one.cache().get("b")).isNull();
	}

	/** The limit is below the request timeout. */
	private static <T> T onEventLoop(Supplier<T> work) {
		return CompletableFuture.supplyAsync(work, (task) -> new FastThreadLocalThread(task).start())
			.orTimeout(30, TimeUnit.SECONDS)
			.join();
	}

}
