package dev.kvserver.comparison;

import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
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

	static final int SESSIONS = 100_000;

	static final int THREADS = 32;

	private static final int CONTENDED_KEYS = 8;

	private static final String[] KEYS = IntStream.range(0, 1_000).mapToObj((i) -> "key" + i).toArray(String[]::new);

	private final Backend backend;

	private final CacheManager caches;

	private final SessionRepository<Session> sessions;

	private final AtomicReferenceArray<String> ids = new AtomicReferenceArray<>(SESSIONS);

	private final AtomicInteger created = new AtomicInteger();

	private final Cache caffeine = new CaffeineCache("caffeine",
			Caffeine.newBuilder().maximumSize(CACHE_ENTRIES_MAX).expireAfterWrite(TIME_TO_LIVE).build());

	@SuppressWarnings("unchecked") // only saves the repository's own sessions
	Workloads(Backend backend, CacheManager caches, SessionRepository<?> sessions) {
		this.backend = backend;
		this.caches = caches;
		this.sessions = (SessionRepository<Session>) sessions;
	}

	/** Writes the values that are updated, as soon as a cluster has formed. */
	private boolean prepare() {
		for (int i = 0; i < CONTENDED_KEYS; i++) {
			this.backend.put(KEYS[i], "0 " + VALUE);
		}
		return false;
	}

	Load.Result run(String name, long nanos) throws Exception {
		return switch (name) {
			case "prepare" -> Load.run(1, 1, Duration.ofMinutes(2).toNanos(), (random) -> prepare());
			case "caffeine" -> hits(this.caffeine, 1, 64, nanos);
			case "near" -> hits(requireNonNull(this.caches.getCache(Backend.NEAR)), 1, 64, nanos);
			case "plain" -> hits(requireNonNull(this.caches.getCache(Backend.PLAIN)), THREADS, 8, nanos);
			case "create" -> Load.run(THREADS, 1, nanos, (random) -> createSession());
			case "visit" -> repeat(nanos, (random) -> visit());
			case "read" -> repeat(nanos, (random) -> request(anyId(random), false));
			case "change" -> repeat(nanos, (random) -> request(anyId(random), true));
			case "update" ->
				repeat(nanos, (random) -> this.backend.update(KEYS[random.nextInt(CONTENDED_KEYS)], Workloads::addOne));
			case "count" -> repeat(nanos, (random) -> this.backend.increment("counter"));
			default -> throw new IllegalArgumentException("workload: " + name);
		};
	}

	private static Load.Result repeat(long nanos, Consumer<SplittableRandom> operation) throws Exception {
		return Load.run(THREADS, 1, nanos, (random) -> {
			operation.accept(random);
			return true;
		});
	}

	private static Load.Result hits(Cache cache, int threads, int batch, long nanos) throws Exception {
		for (String key : KEYS) {
			cache.get(key, () -> VALUE);
		}
		return Load.run(threads, batch, nanos,
				(random) -> cache.get(KEYS[skewed(random, KEYS.length)], () -> VALUE) != null);
	}

	private boolean createSession() {
		int number = this.created.getAndUpdate((count) -> Math.min(count + 1, SESSIONS));
		if (number == SESSIONS) {
			return false;
		}
		this.ids.set(number, newSession());
		return true;
	}

	/** The whole life of a session. */
	private void visit() {
		String id = newSession();
		request(id, false);
		request(id, true);
		this.sessions.deleteById(id);
	}

	private String newSession() {
		Session session = this.sessions.createSession();
		session.setAttribute("profile", VALUE);
		session.setAttribute("visits", 0);
		this.sessions.save(session);
		return session.getId();
	}

	private String anyId(SplittableRandom random) {
		return this.ids.get(skewed(random, this.created.get()));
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
		return (Long.parseLong(value.substring(0, value.indexOf(' '))) + 1) + " " + VALUE;
	}

	/** An eighth of the numbers gets half of the choices. */
	private static int skewed(SplittableRandom random, int bound) {
		double uniform = random.nextDouble();
		return (int) (uniform * uniform * uniform * bound);
	}

}
