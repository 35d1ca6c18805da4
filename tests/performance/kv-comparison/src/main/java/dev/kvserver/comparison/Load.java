package dev.kvserver.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import org.HdrHistogram.Histogram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Threads that repeat an operation, each as soon as its last one has returned. */
final class Load {

	private static final Logger logger = LoggerFactory.getLogger(Load.class);

	private static final long RETRY_NANOS = 20_000_000;

	private static final ExecutorService THREADS = Executors.newCachedThreadPool();

	private Load() {
	}

	/**
	 * Runs an operation until the time has passed or it returns false. Operations that
	 * fail are logged and counted separately.
	 * @param batch only one in this many operations is timed, since reading the clock
	 * takes as long as a cache hit
	 */
	static Result run(int threads, int batch, long nanos, Predicate<SplittableRandom> operation)
			throws InterruptedException, ExecutionException {
		long begin = System.nanoTime();
		AtomicLong failures = new AtomicLong();
		List<Callable<Histogram>> tasks = new ArrayList<>();
		for (int i = 0; i < threads; i++) {
			SplittableRandom random = new SplittableRandom(begin + i);
			tasks.add(() -> repeat(batch, begin + nanos, random, operation, failures));
		}
		Histogram all = new Histogram(2);
		for (Future<Histogram> thread : THREADS.invokeAll(tasks)) {
			all.add(thread.get());
		}
		return new Result(all.getTotalCount() * batch, System.nanoTime() - begin, all.getValueAtPercentile(99),
				failures.get(), 0);
	}

	private static Histogram repeat(int batch, long end, SplittableRandom random, Predicate<SplittableRandom> operation,
			AtomicLong failures) {
		Histogram latencies = new Histogram(2);
		Runnable untilTheEnd = () -> {
			for (long begin = System.nanoTime(); begin - end < 0 && operation.test(random); begin = System.nanoTime()) {
				latencies.recordValue(System.nanoTime() - begin);
				for (int i = 1; i < batch; i++) {
					var unused = operation.test(random);
				}
			}
		};
		while (!succeeds(untilTheEnd)) {
			failures.incrementAndGet();
		}
		return latencies;
	}

	/** Runs a call. If it fails, this logs that and pauses. */
	static boolean succeeds(Runnable call) {
		try {
			call.run();
			return true;
		}
		catch (RuntimeException ex) {
			logger.info("A call has failed: {}", ex.toString());
			pause(RETRY_NANOS);
			return false;
		}
	}

	/** Starts a task on another thread. */
	static <T> Future<T> start(Callable<T> task) {
		return THREADS.submit(task);
	}

	static void pause(long nanos) {
		long end = System.nanoTime() + nanos;
		for (long left = nanos; left > 0; left = end - System.nanoTime()) {
			LockSupport.parkNanos(left);
		}
	}

	/**
	 * The number of operations, the time of all, the 99th percentile of one, the
	 * failures, and the longest wait for a shared lock.
	 */
	record Result(long operations, long nanos, long p99Nanos, long failures, long waitNanos) {

		List<Long> numbers() {
			return List.of(this.operations, this.nanos, this.p99Nanos, this.failures, this.waitNanos);
		}

	}

}
