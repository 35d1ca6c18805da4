package dev.kvserver.raft.internal.autopilot;

import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the newest backup in the background, so that during the download the replica
 * can still be stopped, or join a returning member that has data. Thread-safe.
 */
final class BackupFetch {

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

	private final Supplier<BackupDriver.@Nullable Fetched> source;

	private final Clock clock;

	private final Executor executor;

	/** The running or completed attempt. */
	private @Nullable FutureTask<?> attempt;

	/** The number of finished or canceled fetches, used to detect a stale result. */
	private int ended;

	private boolean done;

	private BackupDriver.@Nullable Fetched fetched;

	private String failure = "";

	private long retryNanos;

	BackupFetch(Supplier<BackupDriver.@Nullable Fetched> source, Clock clock, Executor executor) {
		this.source = source;
		this.clock = clock;
		this.executor = executor;
		this.retryNanos = clock.nanoTime();
	}

	/** Whether there is a result. Otherwise, starts an attempt if none is running. */
	synchronized boolean isDone() {
		if (this.attempt == null && this.clock.nanoTime() - this.retryNanos >= 0) {
			int number = this.ended;
			this.attempt = new FutureTask<>(() -> fetch(number), true);
			this.executor.execute(this.attempt);
		}
		return this.done;
	}

	private void fetch(int number) {
		try {
			end(number, this.source.get(), "");
		}
		catch (Throwable ex) {
			end(number, null, (ex instanceof RestoreException || ex instanceof UnsupportedFormatException)
					? String.valueOf(ex.getMessage()) : Reasons.of(ex));
		}
	}

	private synchronized void end(int number, BackupDriver.@Nullable Fetched result, String reason) {
		if (number != this.ended) {
			if (result != null) {
				result.close();
			}
			return;
		}
		this.fetched = result;
		this.failure = reason;
		this.done = reason.isEmpty();
		if (!this.done) {
			this.attempt = null;
			this.retryNanos = this.clock.nanoTime() + RETRY_NANOS;
		}
	}

	/** Describes for users why there is no result yet. */
	synchronized String state() {
		return this.failure.isEmpty() ? "This one looks for a backup, and restores it" : this.failure;
	}

	/**
	 * Returns the result, which the caller closes; {@code null} if there is no backup.
	 */
	synchronized BackupDriver.@Nullable Fetched take() {
		BackupDriver.Fetched result = this.fetched;
		this.fetched = null;
		this.attempt = null;
		this.done = false;
		this.ended++;
		return result;
	}

	/** Cancels the attempt, and deletes its result. */
	synchronized void cancel() {
		if (this.attempt != null) {
			this.attempt.cancel(true);
		}
		BackupDriver.Fetched unused = take();
		if (unused != null) {
			unused.close();
		}
	}

}
