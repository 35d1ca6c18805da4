package dev.kvserver.etcd.internal;

import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kvserver.backup.internal.BackupProgress;

/**
 * Prints a command's progress line by line, which also works well in a job's log. On a
 * signal, it cancels the command, and keeps the JVM running until the command has deleted
 * its temporary files. Used by the thread of the command.
 */
final class CommandProgress implements BackupProgress {

	private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(2);

	/** Allows for a network read, which only notices an interrupt when it returns. */
	private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

	private final PrintStream err;

	private final Thread command = Thread.currentThread();

	private final CountDownLatch ended = new CountDownLatch(1);

	private volatile boolean cancelled;

	private String step = "";

	private long printedNanos;

	private CommandProgress(PrintStream err) {
		this.err = err;
	}

	static CommandProgress start(PrintStream err) {
		CommandProgress progress = new CommandProgress(err);
		Runtime.getRuntime().addShutdownHook(new Thread(progress::cancel, "kv-cancel"));
		return progress;
	}

	private void cancel() {
		if (this.ended.getCount() > 0) {
			this.cancelled = true;
			this.command.interrupt();
			this.err.println("Stopping, and deleting the temporary files");
			if (!Uninterruptibles.awaitUninterruptibly(this.ended, STOP_TIMEOUT)) {
				this.err.println("The command has not stopped in time, so temporary files may be left");
			}
		}
	}

	@Override
	public void update(String next, long doneBytes, long totalBytes) {
		if (!next.equals(this.step)) {
			this.step = next;
			print(next);
		}
		else if (doneBytes > 0 && System.nanoTime() - this.printedNanos > LINE_NANOS) {
			print("  " + BackupOutput.size(doneBytes)
					+ ((totalBytes >= doneBytes) ? " of " + BackupOutput.size(totalBytes) : ""));
		}
		requireRunning();
	}

	private void print(String line) {
		this.err.println(line);
		this.printedNanos = System.nanoTime();
	}

	/**
	 * Throws if the command was canceled, even if a library cleared the interrupt flag.
	 */
	void requireRunning() {
		if (this.cancelled) {
			throw new CancellationException();
		}
	}

	boolean isCancelled() {
		return this.cancelled;
	}

	boolean hasWrittenKeys() {
		return this.step.equals(WRITING_KEYS);
	}

	/** Lets the JVM exit. */
	void end() {
		this.ended.countDown();
	}

}
