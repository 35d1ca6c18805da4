package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounter;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.internal.ratelimit.KvProxyManager;
import dev.kvserver.spring.boot.properties.KvRateLimitProperties;
import dev.kvserver.spring.cache.KvCacheManager;
import dev.kvserver.spring.cache.KvCacheProperties;
import dev.kvserver.spring.session.PlainSessions;
import dev.kvserver.testing.Waiting;
import org.springframework.cache.Cache;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * 28 threads that use the features through several clients. No call may fail, and none
 * may take effect twice.
 */
final class FailoverLoad implements AutoCloseable {

	private static final int THREADS = 28;

	private static final Duration PAUSE = Duration.ofMillis(40);

	/** What a thread does. Each client has one thread for each of these. */
	private static final List<String> KINDS = List.of("cache", "session", "rate limit", "counter", "update",
			"shared lock", "free lock");

	private static final long TOKENS = 1_000_000;

	/** No token is added during a test, so those that were taken can be counted. */
	private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
		.build();

	private final List<KvClient> clients;

	/** Whether the servers can tell which of two equal writes has succeeded. */
	private final boolean receipts;

	private final List<KvCacheManager> caches = new ArrayList<>();

	private final List<CompletableFuture<Void>> threads = new ArrayList<>();

	private final AtomicLongArray rounds = new AtomicLongArray(THREADS);

	private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

	private final Map<String, Long> longestMillis = new ConcurrentSkipListMap<>();

	private final Set<Long> counted = ConcurrentHashMap.newKeySet();

	private final Set<Long> updated = ConcurrentHashMap.newKeySet();

	private final Set<Long> remainingTokens = ConcurrentHashMap.newKeySet();

	private final AtomicLong unknown = new AtomicLong();

	private final AtomicBoolean locked = new AtomicBoolean();

	private volatile boolean stopped;

	FailoverLoad(List<KvClient> clients, boolean receipts) {
		this.clients = clients;
		this.receipts = receipts;
		KvCacheProperties shared = new KvCacheProperties();
		shared.setShared(true);
		clients.forEach((client) -> this.caches.add(new KvCacheManager(client, shared)));
		for (int i = 0; i < THREADS; i++) {
			int thread = i;
			this.threads.add(ProcessCluster.inBackground(() -> run(thread)));
		}
	}

	private void run(int thread) {
		Runnable request = request(thread);
		while (!this.stopped) {
			long begin = System.nanoTime();
			try {
				request.run();
			}
			catch (RuntimeException | AssertionError ex) {
				this.failures.add(ex);
			}
			this.longestMillis.merge(kind(thread), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin), Math::max);
			this.rounds.incrementAndGet(thread);
			Waiting.pause(PAUSE);
		}
	}

	private String kind(int thread) {
		return KINDS.get(thread / this.clients.size() % KINDS.size());
	}

	private Runnable request(int thread) {
		int instance = thread % this.clients.size();
		KvClient client = this.clients.get(instance);
		KvLocks locks = new KvLocks(client);
		return switch (kind(thread)) {
			case "cache" -> () -> changeCache(requireNonNull(this.caches.get(instance).getCache("a")), thread);
			case "session" -> () -> useSession(client);
			case "rate limit" -> () -> increment(this.remainingTokens,
					() -> bucket(client).tryConsumeAndReturnRemaining(1).getRemainingTokens());
			case "counter" -> () -> increment(this.counted, counter(client)::incrementAndGet);
			case "update" -> () -> increment(this.updated, () -> update(client));
			case "shared lock" -> (instance % 2 == 0) ? () -> lockAlone(locks) : () -> lockAmongOthers(locks, instance);
			default -> () -> requireNonNull(locks.tryAcquire("free-" + UUID.randomUUID()), "a free lock").close();
		};
	}

	private static void changeCache(Cache cache, int key) {
		cache.put(key, "value");
		cache.evict(key);
	}

	private static void useSession(KvClient client) {
		PlainSessions.Handle session = PlainSessions.create(client);
		assertThat(session.save("first")).as("writes of a new session").isEqualTo(1);
		assertThat(session.prolong()).as("writes of a prolonged session").isEqualTo(2);
		assertThat(session.save("second")).as("writes of a session").isEqualTo(3);
		session.delete();
	}

	private void increment(Set<Long> results, LongSupplier increment) {
		try {
			assertThat(results.add(increment.getAsLong())).as("a new number").isTrue();
		}
		catch (KvUnavailableException ex) {
			if (this.receipts || !ex.isOutcomeUnknown()) {
				throw ex;
			}
			this.unknown.incrementAndGet();
		}
	}

	private static long update(KvClient client) {
		return Long.parseLong(requireNonNull(KvValues.of(client, "values/", KvCodec.text())
			.update("a", (value) -> Long.toString((value != null) ? Long.parseLong(value) + 1 : 1))));
	}

	private void lockAlone(KvLocks locks) {
		KvOwnership lock = locks.acquireAsync("shared").join();
		try {
			hold();
		}
		finally {
			lock.close();
		}
	}

	/** Takes the locks as {@code @KvLocked} does for a collection of names. */
	private void lockAmongOthers(KvLocks locks, int instance) {
		LockEntries call = (LockEntries) Accessor.LOCK_ENTRIES.of(locks);
		try {
			assertThat(call.acquire(List.of("own-" + instance, "shared", "tail"), Duration.ofMinutes(5))).isNull();
			hold();
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		finally {
			call.leave();
		}
	}

	private void hold() {
		assertThat(this.locked.getAndSet(true)).as("another holder").isFalse();
		Waiting.pause(Duration.ofMillis(1));
		this.locked.set(false);
	}

	private static Bucket bucket(KvClient client) {
		KvRateLimitProperties properties = new KvRateLimitProperties();
		properties.setSecret("of the test");
		return new KvProxyManager(client, properties).getProxy("a", () -> LIMIT);
	}

	private static KvCounter counter(KvClient client) {
		return new KvCounters(client).counter("a");
	}

	/**
	 * Waits until each thread has made several requests. Returns the milliseconds of the
	 * longest of each kind since the last call.
	 */
	Map<String, Long> awaitRequests() {
		long[] before = IntStream.range(0, THREADS).mapToLong(this.rounds::get).toArray();
		await("requests of all threads")
			.until(() -> IntStream.range(0, THREADS).allMatch((i) -> this.rounds.get(i) >= before[i] + 5));
		Map<String, Long> longest = new TreeMap<>(this.longestMillis);
		this.longestMillis.clear();
		return longest;
	}

	/** Stops the threads, and compares the store with what they were told. */
	void verify() {
		stop();
		assertThat(this.failures).isEmpty();
		KvClient client = this.clients.get(0);
		long increments = counter(client).get() + update(client) - 1 + TOKENS - bucket(client).getAvailableTokens();
		long confirmed = (long) this.counted.size() + this.updated.size() + this.remainingTokens.size();
		assertThat(increments).isBetween(confirmed, confirmed + this.unknown.get());
		await("the end of all locks").until(() -> client.getAll("locks/").isEmpty());
	}

	/** The number of increments that have failed with an unknown outcome. */
	long unknown() {
		return this.unknown.get();
	}

	private void stop() {
		this.stopped = true;
		this.threads.forEach(CompletableFuture::join);
	}

	@Override
	public void close() {
		stop();
		this.caches.forEach(KvCacheManager::close);
	}

}
