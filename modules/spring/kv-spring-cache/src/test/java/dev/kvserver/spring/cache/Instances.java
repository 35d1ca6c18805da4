package dev.kvserver.spring.cache;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import dev.kvserver.spring.cache.internal.view.CoherentCache.Caller;
import org.springframework.cache.Cache;

import static dev.kvserver.testing.Waiting.await;

/**
 * Instances of an application, each with a connection and a clock of its own. They use a
 * server in memory, or the etcd whose host and port are in {@code -Dkv.endpoint}.
 */
final class Instances implements AutoCloseable {

	/** No test takes this long, so the bound only passes when a test skips it. */
	static final Duration STALENESS = Duration.ofMinutes(5);

	static final Duration TIME_TO_LIVE = Duration.ofDays(30);

	/** For instances whose requests a test leaves unanswered. */
	static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	/** All tests share the server, and have prefixes of their own. */
	private static final String ENDPOINT = Objects.requireNonNullElseGet(System.getProperty("kv.endpoint"),
			Instances::startServer);

	private final List<Instance> started = new ArrayList<>();

	private final KvCacheProperties properties = new KvCacheProperties();

	Instances(boolean shared) {
		this.properties.setPrefix("caches-" + UUID.randomUUID() + "/");
		this.properties.setMaxStaleness(STALENESS);
		this.properties.setTimeToLive(TIME_TO_LIVE);
		this.properties.setShared(shared);
	}

	private static String startServer() {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		KvServer server = KvServer
			.open(KvServerOptions.builder().port(PortOptions.builder().addresses(List.of(address)).build()).build());
		server.listen();
		return "127.0.0.1:" + server.port();
	}

	KvCacheProperties properties() {
		return this.properties;
	}

	Instance start() {
		return start(TIMEOUT);
	}

	Instance start(Duration timeout) {
		GrpcKvStore store = GrpcKvStore.builder(List.of(ENDPOINT)).requestTimeout(TIMEOUT).build();
		return start(store, timeout, store::close);
	}

	Instance start(KvStore store, Duration timeout, Runnable onClose) {
		FaultyConnection connection = new FaultyConnection(store);
		SkippingTimer timer = new SkippingTimer();
		KvClient client = ClientInternals.withTimer(KvClient.builder(connection), timer)
			.requestTimeout(timeout)
			.secrets(() -> List.of(GeneratedSecrets.ofProcess()))
			.onClose(onClose)
			.build();
		KvCacheManager manager = new KvCacheManager(client, this.properties);
		Instance instance = new Instance(connection, timer, client, manager);
		this.started.add(instance);
		return instance;
	}

	@Override
	public void close() {
		for (Instance instance : this.started) {
			instance.connection().set(FaultyConnection.State.DOWN);
			instance.manager().close();
			instance.client().close();
		}
	}

	record Instance(FaultyConnection connection, SkippingTimer timer, KvClient client, KvCacheManager manager) {

		Cache cache() {
			return this.manager.getCache("books");
		}

		/** The cache as one call of a {@code @Cacheable} method sees it. */
		Cache cacheable() {
			return ((CoherentCache) cache()).forInvocation(Caller.CACHEABLE, true);
		}

		/** The cache as a method sees it that changes it and must not block. */
		Cache nonBlocking() {
			return ((CoherentCache) cache()).forInvocation(Caller.CHANGE, false);
		}

		/** Loads a value until it is in the local copy, even if a request times out. */
		void hold(Object key, String value) {
			await("a local copy").until(() -> {
				afterTheBound().get(key, () -> value);
				return ((CoherentCache) cache()).parts().copy().find(key) != null;
			});
		}

		/** Lets the bound pass at once, as for a process that was suspended. */
		Cache afterTheBound() {
			this.timer.skip(STALENESS);
			return cache();
		}

		/** Looks a key up on another thread, which may have to wait. */
		CompletableFuture<String> retrieveInBackground(Object key, String value) {
			return CompletableFuture.supplyAsync(
					() -> cache().retrieve(key, () -> CompletableFuture.completedFuture(value)).join(),
					(task) -> new Thread(task).start());
		}

	}

	/** The time of the system, with jumps that no scheduled task notices. */
	static final class SkippingTimer implements KvTimer {

		private final AtomicLong skippedNanos = new AtomicLong();

		private volatile Duration ahead = Duration.ZERO;

		void skip(Duration time) {
			this.skippedNanos.addAndGet(time.toNanos());
		}

		/** Also changes the time of day, but not for the server. */
		synchronized void advance(Duration time) {
			skip(time);
			this.ahead = this.ahead.plus(time);
		}

		@Override
		public long nanoTime() {
			return System.nanoTime() + this.skippedNanos.get();
		}

		@Override
		public Instant now() {
			return Instant.now().plus(this.ahead);
		}

		@Override
		public Runnable schedule(Runnable task, Duration delay) {
			Future<?> scheduled = CompletableFuture.runAsync(task,
					CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS));
			return () -> scheduled.cancel(false);
		}

	}

}
