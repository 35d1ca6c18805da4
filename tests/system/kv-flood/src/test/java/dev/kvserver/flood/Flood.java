package dev.kvserver.flood;

import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.testing.Waiting;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/** Anonymous visitors, who send requests as fast as the instances respond. */
final class Flood {

	/** Spring Security saves the request in the session, where it takes about 25 KB. */
	private static final String MANY_PARAMETERS = IntStream.range(0, 900)
		.mapToObj((number) -> "p" + number + "=1")
		.collect(Collectors.joining("&", "/account?", ""));

	private final List<Instance> instances;

	private final List<Thread> threads;

	private final AtomicLong visits = new AtomicLong();

	/** The number of responses by the kind of their request and their status. */
	private final Map<String, Long> responses = new ConcurrentSkipListMap<>();

	private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

	private volatile Duration pause = Duration.ZERO;

	private volatile boolean keepsCookies;

	private volatile boolean ended;

	/** The list must be thread-safe, and never empty. The flood follows its changes. */
	Flood(List<Instance> instances, int threads) {
		this.instances = instances;
		this.threads = Stream.generate(() -> new Thread(this::run, "flood")).limit(threads).toList();
	}

	void start() {
		this.threads.forEach(Thread::start);
	}

	/** Sets how long each thread waits between two visitors. */
	void setPause(Duration pause) {
		this.pause = pause;
	}

	/** From now on, some visitors send their second request with their cookie. */
	void keepCookies() {
		this.keepsCookies = true;
	}

	private void run() {
		while (!this.ended) {
			Waiting.pause(this.pause);
			List<Instance> now = List.copyOf(this.instances);
			Instance instance = now.get(ThreadLocalRandom.current().nextInt(now.size()));
			try {
				visit(instance, this.visits.incrementAndGet());
			}
			catch (RuntimeException | AssertionError ex) {
				if (!(ex instanceof UncheckedIOException && instance.isStopped())) {
					this.failure.compareAndSet(null, ex);
					return;
				}
			}
		}
	}

	private void visit(Instance instance, long number) {
		Visitor visitor = new Visitor();
		Visitor returning = this.keepsCookies ? visitor : new Visitor();
		switch ((int) (number % 12)) {
			case 0, 1, 2 -> count("large session", 302, visitor.get(instance, MANY_PARAMETERS));
			case 3 -> count("small session", 302, visitor.get(instance, "/account"));
			case 4 -> count("small session", 200, visitor.get(instance, "/login"));
			case 5 -> {
				count("small session", 302, visitor.get(instance, "/account"));
				count("second request", 200, returning.get(instance, "/login"));
			}
			case 6 -> {
				count("large session", 302, visitor.get(instance, MANY_PARAMETERS));
				count("second request", 200, returning.get(instance, "/login"));
			}
			case 7 -> count("cache value", 200, visitor.get(instance, "/pictures/" + number));
			case 8 -> count("cache value with sync", 200, visitor.get(instance, "/posters/" + number));
			default -> count("rate limit", 200, visitor.get(instance, "/limits/" + number));
		}
	}

	private void count(String kind, int expected, HttpResponse<String> response) {
		this.responses.merge(kind + " " + response.statusCode(), 1L, Long::sum);
		assertThat(response.statusCode()).as("%s at %s", kind, response.uri().getHost()).isIn(expected, 503);
	}

	/** Returns the number of visitors so far, unless one of them has met an error. */
	long visits() {
		Throwable first = this.failure.get();
		if (first != null) {
			throw new AssertionError("A request of the flood has failed", first);
		}
		return this.visits.get();
	}

	/** Waits for the responses that are under way. */
	void end() throws InterruptedException {
		this.ended = true;
		for (Thread thread : this.threads) {
			thread.join();
		}
	}

	@Override
	public String toString() {
		return this.visits + " visitors: " + this.responses;
	}

}
