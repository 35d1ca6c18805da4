package dev.kvserver.server.internal.engine.autopilot;

import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.engine.startup.AutomaticRestore;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Fetches the newest backup on a thread of its own. So the replica can be stopped
 * meanwhile, and can still join a member with data that returns. Thread-safe.
 */
final class BackupFetch {

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

	/** The running or completed attempt. */
	private @Nullable Thread attempt;

	private boolean done;

	private KvBackup.@Nullable Fetched fetched;

	private String failure = "";

	private long retryNanos = System.nanoTime();

	/** Whether there is a result. Otherwise, starts an attempt if none is running. */
	synchronized boolean isDone(KvServerOptions options) {
		if (this.attempt == null && System.nanoTime() - this.retryNanos >= 0) {
			this.attempt = new Thread(() -> fetch(options), "kv-backup-fetch");
			this.attempt.setDaemon(true);
			this.attempt.start();
		}
		return this.done;
	}

	private void fetch(KvServerOptions options) {
		try {
			end(AutomaticRestore.fetch(options), "");
		}
		catch (Throwable ex) {
			end(null, (ex instanceof RestoreException) ? String.valueOf(ex.getMessage()) : ex.toString());
		}
	}

	private synchronized void end(KvBackup.@Nullable Fetched result, String reason) {
		if (!Thread.currentThread().equals(this.attempt)) {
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
			this.retryNanos = System.nanoTime() + RETRY_NANOS;
		}
	}

	/** Describes for users why there is no result yet. */
	synchronized String state() {
		return this.failure.isEmpty() ? "This one looks for a backup, and restores it" : this.failure;
	}

	/**
	 * Returns the result, which the caller closes; {@code null} if there is no backup.
	 */
	synchronized KvBackup.@Nullable Fetched take() {
		KvBackup.Fetched result = this.fetched;
		this.fetched = null;
		this.attempt = null;
		this.done = false;
		return result;
	}

	/** Ends the attempt, and deletes its result. */
	synchronized void cancel() {
		if (this.attempt != null) {
			this.attempt.interrupt();
		}
		KvBackup.Fetched unused = take();
		if (unused != null) {
			unused.close();
		}
	}

}
