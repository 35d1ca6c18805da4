package dev.kvserver.server.internal.transport.gateway;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import com.google.common.util.concurrent.MoreExecutors;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of the gateway that would take too long for an event loop. The number of
 * streams is limited, and each has at most one job in the queue of the executor, so that
 * no message of an accepted stream is rejected. Thread-safe.
 */
public final class GatewayJobs {

	/** Includes streams that have ended and still wait for their last job. */
	private static final int MAX_STREAMS = 20_000;

	private static final int STREAM_BYTES = 4 << 10;

	/** The services with their own budget for abandoned requests. The rest share one. */
	private static final List<String> OWN_BUDGETS = List.of("KV", "Auth");

	private static final int MAX_LARGE = 1_000;

	/**
	 * The required capacity of the executor's queue. Streams that have ended can still
	 * have a job in it.
	 */
	public static final int MAX_WAITING = 2 * MAX_STREAMS + MAX_LARGE;

	/**
	 * Runs the jobs; must accept at least {@link #MAX_WAITING} of them until it is shut
	 * down.
	 */
	private final Executor executor;

	/** Counts the memory of large jobs. */
	private final MemoryBudget memory;

	private final Semaphore streams;

	private final List<MemoryBudget> abandoned;

	private final MemoryBudget retained;

	private final Semaphore large = new Semaphore(MAX_LARGE);

	/**
	 * Allows {@code openBytes} of memory for open calls, and {@code abandonedBytes} for
	 * requests whose clients have disconnected.
	 */
	public GatewayJobs(Executor executor, MemoryBudget memory, long openBytes, long abandonedBytes) {
		int budgets = OWN_BUDGETS.size() + 1;
		this.executor = executor;
		this.memory = memory;
		this.retained = new MemoryBudget(Math.max(1, memory.maxBytes() / 4));
		this.streams = new Semaphore((int) Math.min(MAX_STREAMS, openBytes / STREAM_BYTES));
		this.abandoned = Stream.generate(() -> new MemoryBudget(abandonedBytes / budgets)).limit(budgets).toList();
	}

	/**
	 * Creates an instance with another executor, which shares the memory budgets of
	 * {@code first}.
	 */
	public GatewayJobs(Executor executor, GatewayJobs first) {
		this.executor = executor;
		this.memory = first.memory;
		this.retained = first.retained;
		this.streams = first.streams;
		this.abandoned = first.abandoned;
	}

	/** Returns a service's budget, so that slow logins cannot starve other services. */
	MemoryBudget abandoned(String service) {
		return this.abandoned.get(OWN_BUDGETS.indexOf(service) + 1);
	}

	MemoryBudget memory() {
		return this.memory;
	}

	/**
	 * Counts HTTP requests that have ended, but that application code still holds.
	 */
	public MemoryBudget retained() {
		return this.retained;
	}

	/**
	 * Accepts a stream, unless there are too many.
	 * @param ended completed when the stream has ended
	 * @return an executor that runs the jobs of the stream one at a time, or {@code null}
	 * if there are too many streams
	 */
	@Nullable Executor tryStream(CompletionStage<?> ended) {
		if (!this.streams.tryAcquire()) {
			return null;
		}
		Executor jobs = MoreExecutors.newSequentialExecutor(this.executor);
		ended.whenComplete((nothing, failure) -> jobs.execute(this.streams::release));
		return jobs;
	}

	/**
	 * Runs a job, unless there are too many.
	 * @param bytes the memory that it needs until it has run
	 * @param job the job
	 * @return {@code false} if the job was rejected
	 */
	boolean tryLarge(long bytes, Runnable job) {
		if (!this.large.tryAcquire()) {
			return false;
		}
		try {
			this.memory.take(bytes);
			this.executor.execute(() -> {
				this.large.release();
				try {
					job.run();
				}
				finally {
					this.memory.release(bytes);
				}
			});
			return true;
		}
		catch (RejectedExecutionException ex) {
			this.memory.release(bytes);
			this.large.release();
			return false;
		}
	}

}
