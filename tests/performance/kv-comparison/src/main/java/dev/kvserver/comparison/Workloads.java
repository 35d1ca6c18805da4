package dev.kvserver.comparison;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.stereotype.Component;

import static java.util.Objects.requireNonNull;

/** What the application does. The code is the same for all products. */
@Component
class Workloads {

	static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

	static final int MAX_CACHE_ENTRIES = 10_000;

	static final String VALUE = "v".repeat(1_000);

	private static final int SESSIONS = 5_000;

	private static final String LARGE_VALUE = VALUE.repeat(4);

	/** The time from the click of one user to that of the next. */
	private static final Duration CLICK_INTERVAL = Duration.ofMinutes(1).dividedBy(SESSIONS);

	static final int THREADS = 32;

	private static final int CONTENDED_KEYS = 8;

	private static final String[] KEYS = IntStream.range(0, 1_000).mapToObj((i) -> "key" + i).toArray(String[]::new);

	private static final String[] CLIENTS = Arrays.stream(KEYS).map((key) -> "limit-" + key).toArray(String[]::new);

	private static final long TOKENS = 1_000_000_000;

	/** No token is added during a table, so that those that were taken can be counted. */
	private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
		.build();

	private static final long PREPARATION_NANOS = Duration.ofMinutes(5).toNanos();

	private final Backend backend;

	private final Locks locks;

	private final CacheManager caches;

	private final SessionRepository<Session> sessions;

	/** The sessions of the current row. */
	private final AtomicReferenceArray<String> ids = new AtomicReferenceArray<>(SESSIONS);

	private final Set<Row> rowsWithSessions = EnumSet.noneOf(Row.class);

	/** The logins are the first clicks. */
	private final AtomicLong clicks = new AtomicLong(SESSIONS);

	private volatile Instant firstClick = Instant.EPOCH;

	private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();

	@SuppressWarnings("unchecked") // only saves the repository's own sessions
	Workloads(Backend backend, Locks locks, CacheManager caches, SessionRepository<?> sessions) {
		this.backend = backend;
		this.locks = locks;
		this.caches = caches;
		this.sessions = (SessionRepository<Session>) sessions;
	}

	/** Writes the values that are updated, as soon as a cluster has formed. */
	List<Long> start() throws Exception {
		return Load.run(1, 1, PREPARATION_NANOS, (random) -> {
			for (int i = 0; i < 2 * CONTENDED_KEYS; i++) {
				this.backend.put(KEYS[i], "0 " + VALUE);
			}
			return false;
		}).numbers();
	}

	/** Creates the entries or sessions that a run needs, and returns their number. */
	long prepare(Row row) throws Exception {
		return switch (row) {
			case NEAR -> forEach(KEYS.length, (i) -> cache().get(KEYS[i], () -> VALUE));
			case CLICK, CHANGE, VISITOR -> this.rowsWithSessions.add(row) ? createSessions(row) : 0;
			default -> 0;
		};
	}

	private long createSessions(Row row) throws Exception {
		this.firstClick = Instant.now();
		return forEach((row == Row.VISITOR) ? 1 : SESSIONS,
				(i) -> this.ids.set(i, (row == Row.CLICK) ? logIn(i) : newSession()));
	}

	Load.Result run(Row row, long nanos) throws Exception {
		return switch (row) {
			case NEAR -> hits(cache(), nanos);
			case CLICK -> repeat(nanos, (random) -> click(this.clicks.getAndIncrement()));
			case CHANGE -> repeat(nanos, (random) -> change(anyId(random)));
			case VISITOR -> Load.run(1, 1, nanos, (random) -> {
				change(this.ids.get(0));
				return true;
			});
			case UPDATE -> repeat(nanos,
					(random) -> this.backend.update(contended(row, random.nextInt(CONTENDED_KEYS)), Workloads::addOne));
			case COMBINED -> repeat(nanos, (random) -> this.backend
				.updateCombined(contended(row, random.nextInt(CONTENDED_KEYS)), Workloads::addOne));
			case COUNT -> repeat(nanos, (random) -> this.backend.increment("counter"));
			case LIMIT -> repeat(nanos, (random) -> take("limit"));
			case LIMITS -> repeat(nanos, (random) -> take(CLIENTS[random.nextInt(CLIENTS.length)]));
			case OWN_LOCKS -> this.locks.separate(8, nanos);
			case LOCKED -> this.locks.methods(8, nanos);
			case IDLE_LOCK -> this.locks.separate(1, nanos);
			case SHARED_LOCK -> this.locks.share(4, nanos);
		};
	}

	/** Reads from the store how many operations of a row it has applied. */
	long total(Row row) throws Exception {
		AtomicLong total = new AtomicLong();
		switch (row) {
			case UPDATE, COMBINED -> forEach(CONTENDED_KEYS,
					(i) -> total.addAndGet(number(requireNonNull(this.backend.get(contended(row, i))))));
			case COUNT -> total.set(this.backend.count("counter"));
			case LIMIT -> total.set(taken("limit"));
			case LIMITS -> forEach(CLIENTS.length, (i) -> total.addAndGet(taken(CLIENTS[i])));
			case SHARED_LOCK -> total.set(this.locks.holds());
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

	private static Load.Result hits(Cache cache, long nanos) throws Exception {
		return Load.run(1, 64, nanos, (random) -> cache.get(KEYS[skewed(random, KEYS.length)], () -> VALUE) != null);
	}

	private Cache cache() {
		return requireNonNull(this.caches.getCache(Backend.NEAR));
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

	/**
	 * Returns the id of a large session with a login. Sessions have different ages, or
	 * what a product does every few minutes would fall into one run for all of them.
	 */
	private String logIn(int user) {
		Session session = this.sessions.createSession();
		session.setLastAccessedTime(timeOfClick(user).minus(Duration.ofMinutes(user % 15)));
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "user" + user);
		session.setAttribute("profile", LARGE_VALUE);
		this.sessions.save(session);
		return session.getId();
	}

	/** The users take turns, so a minute has passed since the previous request. */
	private void click(long number) {
		request(this.ids.get((int) (number % SESSIONS)), timeOfClick(number), false);
	}

	/** This clock advances with the requests, however fast they are. */
	private Instant timeOfClick(long number) {
		return this.firstClick.plusNanos(number * CLICK_INTERVAL.toNanos());
	}

	private void change(String id) {
		request(id, Instant.now(), true);
	}

	/** Makes the calls that Spring Session's filter makes for a request. */
	private void request(String id, Instant time, boolean changing) {
		Session session = requireNonNull(this.sessions.findById(id));
		session.setLastAccessedTime(time);
		String profile = session.getRequiredAttribute("profile");
		if (changing) {
			session.setAttribute("visits", profile.length() + session.<Integer>getRequiredAttribute("visits"));
		}
		this.sessions.save(session);
	}

	/** Both rows of updates have their own keys, and so their own totals. */
	private static String contended(Row row, int index) {
		return KEYS[(row == Row.UPDATE) ? index : CONTENDED_KEYS + index];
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
