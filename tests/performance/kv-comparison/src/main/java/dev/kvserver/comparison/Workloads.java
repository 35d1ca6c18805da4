package dev.kvserver.comparison;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Function;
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
import org.springframework.session.FindByIndexNameSessionRepository;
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

	private final CacheManager caches;

	private final SessionRepository<Session> sessions;

	private final ObjectProvider<LockProvider> locks;

	/** The sessions of the current row. */
	private final AtomicReferenceArray<String> ids = new AtomicReferenceArray<>(SESSIONS);

	private final Set<Row> rowsWithSessions = EnumSet.noneOf(Row.class);

	/** The logins are the first clicks. */
	private final AtomicLong clicks = new AtomicLong(SESSIONS);

	private volatile Instant firstClick = Instant.EPOCH;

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
			for (int i = 0; i < 2 * CONTENDED_KEYS; i++) {
				this.backend.put(KEYS[i], "0 " + VALUE);
			}
			return false;
		}).numbers();
	}

	/** Another product or an earlier build may lack what a row needs. */
	boolean supports(Row row) {
		try {
			return switch (row) {
				case COMBINED -> {
					this.backend.updateCombined(contended(row, 0), (value) -> value);
					yield true;
				}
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
			case READ, CLICK, CHANGE, VISITOR -> this.rowsWithSessions.add(row) ? createSessions(row) : SESSIONS;
			default -> 0;
		};
	}

	/** A session's second request can differ from the later ones, so it is made here. */
	private long createSessions(Row row) throws Exception {
		this.firstClick = Instant.now();
		return forEach(SESSIONS, (i) -> {
			this.ids.set(i, (row == Row.CLICK) ? logIn(i) : newSession());
			if (row == Row.READ) {
				read(this.ids.get(i));
			}
		});
	}

	Load.Result run(Row row, long nanos) throws Exception {
		return switch (row) {
			case CAFFEINE, NEAR -> hits(cache(row), 1, 64, nanos);
			case PLAIN -> hits(cache(row), THREADS, 8, nanos);
			case CREATE -> repeat(nanos, (random) -> this.created.add(newSession()));
			case READ -> repeat(nanos, (random) -> read(anyId(random)));
			case CLICK -> repeat(nanos, (random) -> click(this.clicks.getAndIncrement()));
			case CHANGE -> repeat(nanos, (random) -> change(anyId(random)));
			case VISITOR -> Load.run(1, 1, nanos, (random) -> {
				change(this.ids.get(0));
				return true;
			});
			case LOCK -> repeat(nanos, (random) -> lockAndUnlock());
			case UPDATE -> repeat(nanos,
					(random) -> this.backend.update(contended(row, random.nextInt(CONTENDED_KEYS)), Workloads::addOne));
			case COMBINED -> repeat(nanos, (random) -> this.backend
				.updateCombined(contended(row, random.nextInt(CONTENDED_KEYS)), Workloads::addOne));
			case COUNT -> repeat(nanos, (random) -> this.backend.increment("counter"));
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
			case UPDATE, COMBINED -> forEach(CONTENDED_KEYS,
					(i) -> total.addAndGet(number(requireNonNull(this.backend.get(contended(row, i))))));
			case COUNT -> total.set(this.backend.count("counter"));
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

	/** No time has passed since the previous request of the session. */
	private void read(String id) {
		request(id, Session::getLastAccessedTime, false);
	}

	/** The users take turns, so a minute has passed since the previous request. */
	private void click(long number) {
		request(this.ids.get((int) (number % SESSIONS)), (session) -> timeOfClick(number), false);
	}

	/** This clock advances with the requests, however fast they are. */
	private Instant timeOfClick(long number) {
		return this.firstClick.plusNanos(number * CLICK_INTERVAL.toNanos());
	}

	private void change(String id) {
		request(id, (session) -> Instant.now(), true);
	}

	/** Makes the calls that Spring Session's filter makes for a request. */
	private void request(String id, Function<Session, Instant> time, boolean changing) {
		Session session = requireNonNull(this.sessions.findById(id));
		session.setLastAccessedTime(time.apply(session));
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
