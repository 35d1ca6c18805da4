package dev.kvserver.jdbc.internal.sql;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DaemonThreads;

/**
 * The statement that a connection is running, which is cancelled if it takes too long. A
 * timer for each statement would wake a thread in each round trip. So there is only one
 * pending check, which looks at whichever statement is running by then. Thread-safe.
 */
final class RunningStatement {

	private final AtomicBoolean checkPending = new AtomicBoolean();

	private volatile @Nullable Limited current;

	/** Records a statement. All statements must have the same timeout. */
	void begin(Statement statement, long timeoutMillis) {
		long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
		this.current = new Limited(statement, System.nanoTime() + timeoutNanos);
		checkAfter(timeoutNanos);
	}

	void end() {
		this.current = null;
	}

	/** Returns an action that cancels the current statement, if any, and may block. */
	Runnable cancellation() {
		Limited running = this.current;
		return (running != null) ? running::cancel : () -> {
		};
	}

	private void checkAfter(long nanos) {
		if (this.checkPending.compareAndSet(false, true)) {
			CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run).execute(this::check);
		}
	}

	private void check() {
		this.checkPending.set(false);
		Limited running = this.current;
		if (running == null) {
			return;
		}
		long remainingNanos = running.deadlineNanos() - System.nanoTime();
		if (remainingNanos > 0) {
			checkAfter(remainingNanos);
		}
		else {
			DaemonThreads.ASYNC.execute(running::cancel);
		}
	}

	private record Limited(Statement statement, long deadlineNanos) {

		void cancel() {
			try {
				this.statement.cancel();
			}
			catch (SQLException | RuntimeException ex) {
				// The statement has already ended, or the database cannot be reached.
			}
		}

	}

}
