package dev.kvserver.comparison;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.SingletonSupplier;

import static java.util.Objects.requireNonNull;

/** What the application does. The code is the same for all products. */
@Component
class Workloads {

	static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

	static final int MAX_CACHE_ENTRIES = 10_000;

	static final String VALUE = "v".repeat(1_000);

	static final int THREADS = 32;

	private static final int CONTENDED_KEYS = 8;

	private static final String[] KEYS = IntStream.range(0, 1_000).mapToObj((i) -> "key" + i).toArray(String[]::new);

	private static final String[] CLIENTS = Arrays.stream(KEYS).map((key) -> "limit-" + key).toArray(String[]::new);

	private static final String[] ITEMS = Arrays.stream(KEYS).map((key) -> "item-" + key).toArray(String[]::new);

	private static final long TOKENS = 1_000_000_000;

	/** No token is added during a table, so that those that were taken can be counted. */
	private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
		.build();

	private static final long PREPARATION_NANOS = Duration.ofMinutes(5).toNanos();

	private final Backend backend;

	private final Locks locks;

	private final Sessions sessions;

	private final Supplier<ListenedSessions> listened;

	private final Jobs jobs;

	private final CachedMethods cached;

	private final TransactionTemplate transactions;

	private final Set<Row> prepared = EnumSet.noneOf(Row.class);

	private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();

	Workloads(Backend backend, Locks locks, Sessions sessions, ObjectProvider<ListenedSessions> listened, Jobs jobs,
			CachedMethods cached, PlatformTransactionManager transactions) {
		this.backend = backend;
		this.locks = locks;
		this.sessions = sessions;
		this.listened = SingletonSupplier.of(listened::getObject);
		this.jobs = jobs;
		this.cached = cached;
		this.transactions = new TransactionTemplate(transactions);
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

	/**
	 * Creates the entries, sessions or values that a run needs, and returns their number.
	 */
	long prepare(Row row) throws Exception {
		boolean first = this.prepared.add(row);
		return switch (row) {
			case HIT, HIT_IN_TRANSACTION -> forEach(KEYS.length, (i) -> this.cached.local(KEYS[i]));
			case CHANGE -> first ? forEach(Sessions.USERS, this.sessions::create) : 0;
			case VISITOR -> first ? forEach(1, this.sessions::create) : 0;
			case CLICK -> first ? logIn() : 0;
			case LISTENED_LOGIN -> first ? this.listened.get().check() : 0;
			case PUT, SPREAD_UPDATE ->
				first ? forEach(ITEMS.length, (i) -> this.backend.put(ITEMS[i], "0 " + VALUE)) : 0;
			default -> 0;
		};
	}

	private long logIn() throws Exception {
		forEach(Sessions.USERS, this.sessions::logIn);
		return forEach(Sessions.USERS, (_) -> this.sessions.click());
	}

	Load.Result run(Work work, long nanos) throws Exception {
		Row row = work.row();
		int callers = work.callers();
		return switch (row) {
			case HIT -> hits(callers, nanos, this::hit);
			case HIT_IN_TRANSACTION ->
				hits(callers, nanos, (random) -> requireNonNull(this.transactions.execute((_) -> hit(random))));
			case SHARED_LOCK -> this.locks.share(callers, nanos);
			default -> {
				Consumer<SplittableRandom> operation = operation(row);
				yield Load.run(callers, 1, nanos, (random) -> {
					operation.accept(random);
					return true;
				});
			}
		};
	}

	private Consumer<SplittableRandom> operation(Row row) {
		return switch (row) {
			case CHANGE -> (random) -> this.sessions.change(skewed(random, Sessions.USERS));
			case CLICK -> (_) -> this.sessions.click();
			case VISITOR -> (_) -> this.sessions.change(0);
			case LOGIN -> (_) -> this.sessions.visit();
			case LISTENED_LOGIN -> (_) -> this.listened.get().visit();
			case PUT -> (random) -> this.backend.put(any(ITEMS, random), random.nextInt() + " " + VALUE);
			case SPREAD_UPDATE -> (random) -> this.backend.update(any(ITEMS, random), Workloads::addOne);
			case UPDATE ->
				(random) -> this.backend.update(contended(row, random.nextInt(CONTENDED_KEYS)), Workloads::addOne);
			case COMBINED -> (random) -> this.backend.updateCombined(contended(row, random.nextInt(CONTENDED_KEYS)),
					Workloads::addOne);
			case COUNT -> (_) -> this.backend.increment("counter");
			case LIMIT -> (_) -> take("limit");
			case LIMITS -> (random) -> take(any(CLIENTS, random));
			case OWN_LOCKS, IDLE_LOCK -> (_) -> this.backend.acquire(Locks.ownName()).run();
			case LOCKED -> (_) -> this.backend.locked(Locks.ownName());
			case REQUEST_LOCK -> (_) -> this.backend.lockedRequest(Locks.ownName());
			case LOCKED_BESIDE_CACHE -> (_) -> {
				this.cached.local(KEYS[0]);
				this.backend.locked(Locks.ownName());
			};
			case MANY_LOCKS -> (_) -> {
				this.cached.local(KEYS[0]);
				this.backend.lockedAll(Locks.ownNames());
			};
			case MISS -> (_) -> this.cached.shared(UUID.randomUUID().toString());
			case CACHE_PUT ->
				(random) -> this.transactions.executeWithoutResult((_) -> this.cached.update(any(KEYS, random)));
			case JOB_TURN -> (_) -> this.jobs.awaitTurn();
			case HIT, HIT_IN_TRANSACTION, SHARED_LOCK -> throw new IllegalArgumentException(row + " has its own load");
		};
	}

	/** Counts a miss as a failure. */
	private Load.Result hits(int callers, long nanos, Predicate<SplittableRandom> hit) throws Exception {
		long loads = this.cached.loads();
		Load.Result result = Load.run(callers, 64, nanos, hit);
		return new Load.Result(result.operations(), result.nanos(), result.p99Nanos(),
				result.failures() + this.cached.loads() - loads, 0);
	}

	private boolean hit(SplittableRandom random) {
		return !this.cached.local(KEYS[skewed(random, KEYS.length)]).isEmpty();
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

	private static String any(String[] keys, SplittableRandom random) {
		return keys[random.nextInt(keys.length)];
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
