package dev.kvserver.comparison;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.stereotype.Component;

import static java.util.Objects.requireNonNull;

/** What the application does. The code is the same for all products. */
@Component
class Workloads {

	static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

	static final int CACHE_ENTRIES_MAX = 10_000;

	static final String VALUE = "v".repeat(1_000);

	private static final int SESSIONS = 10_000;

	static final int THREADS = 32;

	private static final int CONTENDED_KEYS = 8;

	private static final String[] KEYS = IntStream.range(0, 1_000).mapToObj((i) -> "key" + i).toArray(String[]::new);

	private static final String[] CLIENTS = Arrays.stream(KEYS).map((key) -> "limit-" + key).toArray(String[]::new);

	private static final long TOKENS = 1_000_000_000;

	/** No token is added during a table, so that those that were taken can be counted. */
	private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
		.build();

	private static final long PREPARATION_NANOS = Duration.ofMinutes(2).toNanos();

	private final Backend backend;

	private final CacheManager caches;

	private final SessionRepository<Session> sessions;

	private final ObjectProvider<LockProvider> locks;

	private final AtomicReferenceArray<String> ids = new AtomicReferenceArray<>(SESSIONS);

	private final Queue<String> created = new ConcurrentLinkedQueue<>();

	private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();

	private final Cache caffeine = new CaffeineCache("caffeine",
			Caffeine.newBuilder().maximumSize(CACHE_ENTRIES_MAX).expireAfterWrite(TIME_TO_LIVE).build());

	@SuppressWarnings("unchecked") // only saves the repository's own sessions
	Workloads(Backend backend, CacheManager caches, SessionRepository<?> sessions, ObjectProvider<LockProvider> locks) {
		this.locks = locks;
		this.backend = backend;
		this.caches = caches;
		this.sessions = (SessionRepository<Session>) sessions;
	}

	/** Writes the values that are updated, as soon as a cluster has formed. */
	List<Long> start() throws Exception {
		return Load.run(1, 1, PREPARATION_NANOS, (random) -> {
			for (int i = 0; i < CONTENDED_KEYS; i++) {
				this.backend.put(KEYS[i], "0 " + VALUE);
			}
			return false;
		}).numbers();
	}

	/** Another product or an earlier build may lack what a row needs. */
	boolean supports(Row row) {
		try {
			return switch (row) {
				case ADD -> this.backend.sum("adder") == 0;
				case LIMIT, LIMITS -> taken("limit") == 0;
				default -> true;
			};
		}
		catch (NoSuchMethodError | NoSuchBeanDefinitionException | UnsupportedOperationException ex) {
			return false;
		}
	}

	/** Creates the entries or sessions that a run needs, and returns their number. */
	long prepare(Row row) throws Exception {
		return switch (row) {
			case CAFFEINE, NEAR, PLAIN -> forEach(KEYS.length, (i) -> cache(row).get(KEYS[i], () -> VALUE));
			case READ, CHANGE, VISITOR ->
				(this.ids.get(0) != null) ? SESSIONS : forEach(SESSIONS, (i) -> this.ids.set(i, newSession()));
			default -> 0;
		};
	}

	Load.Result run(Row row, long nanos) throws Exception {
		return switch (row) {
			case CAFFEINE, NEAR -> hits(cache(row), 1, 64, nanos);
			case PLAIN -> hits(cache(row), THREADS, 8, nanos);
			case CREATE -> repeat(nanos, (random) -> this.created.add(newSession()));
			case READ -> repeat(nanos, (random) -> request(anyId(random), false));
			case CHANGE -> repeat(nanos, (random) -> request(anyId(random), true));
			case VISITOR -> Load.run(1, 1, nanos, (random) -> {
				request(this.ids.get(0), true);
				return true;
			});
			case LOCK -> repeat(nanos, (random) -> lockAndUnlock());
			case UPDATE ->
				repeat(nanos, (random) -> this.backend.update(KEYS[random.nextInt(CONTENDED_KEYS)], Workloads::addOne));
			case COUNT -> repeat(nanos, (random) -> this.backend.increment("counter"));
			case ADD -> repeat(nanos, (random) -> this.backend.add("adder"));
			case LIMIT -> repeat(nanos, (random) -> take("limit"));
			case LIMITS -> repeat(nanos, (random) -> take(CLIENTS[random.nextInt(CLIENTS.length)]));
		};
	}

	/** Deletes the new sessions of a run, and returns their number. */
	long clean() throws Exception {
		List<String> all = List.copyOf(this.created);
		this.created.clear();
		return forEach(all.size(), (i) -> this.sessions.deleteById(all.get(i)));
	}

	/** Reads from the store how many operations of a row it has applied. */
	long total(Row row) throws Exception {
		AtomicLong total = new AtomicLong();
		switch (row) {
			case UPDATE ->
				forEach(CONTENDED_KEYS, (i) -> total.addAndGet(number(requireNonNull(this.backend.get(KEYS[i])))));
			case COUNT -> total.set(this.backend.count("counter"));
			case ADD -> total.set(this.backend.sum("adder"));
			case LIMIT -> total.set(taken("limit"));
			case LIMITS -> forEach(CLIENTS.length, (i) -> total.addAndGet(taken(CLIENTS[i])));
			default -> throw new IllegalArgumentException(row + " has no total");
		}
		return total.get();
	}

	/**
	 * Runs an action for each index on all threads, once more if it fails. Returns the
	 * count.
	 */
	private static long forEach(int count, IntConsumer action) throws Exception {
		AtomicInteger next = new AtomicInteger();
		long done = Load.run(Math.min(count, THREADS), 1, PREPARATION_NANOS, (random) -> {
			int index = next.getAndIncrement();
			if (index < count && !Load.succeeds(() -> action.accept(index))) {
				action.accept(index);
			}
			return index < count;
		}).operations();
		if (done != count) {
			throw new IllegalStateException("Only " + done + " of " + count + " calls have succeeded");
		}
		return done;
	}

	private static Load.Result repeat(long nanos, Consumer<SplittableRandom> operation) throws Exception {
		return Load.run(THREADS, 1, nanos, (random) -> {
			operation.accept(random);
			return true;
		});
	}

	private static Load.Result hits(Cache cache, int threads, int batch, long nanos) throws Exception {
		return Load.run(threads, batch, nanos,
				(random) -> cache.get(KEYS[skewed(random, KEYS.length)], () -> VALUE) != null);
	}

	private Cache cache(Row row) {
		return (row == Row.CAFFEINE) ? this.caffeine
				: requireNonNull(this.caches.getCache((row == Row.NEAR) ? Backend.NEAR : Backend.PLAIN));
	}

	private Bucket bucket(String key) {
		return this.buckets.computeIfAbsent(key, (any) -> this.backend.bucket(key, LIMIT));
	}

	private void take(String key) {
		if (!bucket(key).tryConsume(1)) {
			throw new IllegalStateException("A request was rejected although tokens remain");
		}
	}

	private long taken(String key) {
		return TOKENS - bucket(key).getAvailableTokens();
	}

	/** Each thread has a lock of its own. */
	private void lockAndUnlock() {
		String name = ProcessHandle.current().pid() + "-" + Thread.currentThread().getName();
		this.locks.getObject()
			.lock(new LockConfiguration(Instant.now(), name, Duration.ofMinutes(1), Duration.ZERO))
			.orElseThrow()
			.unlock();
	}

	private String newSession() {
		Session session = this.sessions.createSession();
		session.setAttribute("profile", VALUE);
		session.setAttribute("visits", 0);
		this.sessions.save(session);
		return session.getId();
	}

	private String anyId(SplittableRandom random) {
		return this.ids.get(skewed(random, SESSIONS));
	}

	/** Makes the calls that Spring Session's filter makes for a request. */
	private void request(String id, boolean changing) {
		Session session = requireNonNull(this.sessions.findById(id));
		session.setLastAccessedTime(Instant.now());
		String profile = session.getRequiredAttribute("profile");
		if (changing) {
			session.setAttribute("visits", profile.length() + session.<Integer>getRequiredAttribute("visits"));
		}
		this.sessions.save(session);
	}

	private static String addOne(String value) {
		return (number(value) + 1) + " " + VALUE;
	}

	private static long number(String value) {
		return Long.parseLong(value.substring(0, value.indexOf(' ')));
	}

	/** An eighth of the numbers gets half of the choices. */
	private static int skewed(SplittableRandom random, int bound) {
		double uniform = random.nextDouble();
		return (int) (uniform * uniform * uniform * bound);
	}

}
