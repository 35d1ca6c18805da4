package dev.kvserver.server.internal.engine;

import dev.kvserver.server.failure.MembershipException;
import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The failure of an engine, if there is one. If the disk has failed, durable data can
 * still be read. After any other failure, such as a bug or a lack of memory, the state
 * may be wrong and all calls are rejected. Thread-safe.
 */
public final class EngineFailure {

	private volatile @Nullable Throwable cause;

	private volatile String thread = "";

	private volatile boolean restartNeeded;

	/**
	 * Sets the failure. A later failure only replaces it if it is worse. Does not
	 * allocate memory, since the failure can be a lack of memory.
	 */
	synchronized void set(String failedThread, Throwable failure) {
		boolean worse = isBroken(failure) && !isBroken();
		if (this.cause == null || worse) {
			this.thread = failedThread;
			this.cause = failure;
		}
	}

	/** Returns the exception; null if there is no failure. */
	public @Nullable Throwable cause() {
		return this.cause;
	}

	/** Returns the name of the thread that has failed; empty if there is no failure. */
	public String thread() {
		return this.thread;
	}

	/** Whether the state may be wrong, so that all calls have to be rejected. */
	public boolean isBroken() {
		return isBroken(this.cause);
	}

	private static boolean isBroken(@Nullable Throwable cause) {
		return cause != null && !(cause instanceof StorageException);
	}

	/** Whether the application should be restarted. */
	public boolean isRestartNeeded() {
		return this.restartNeeded;
	}

	public void setRestartNeeded(boolean value) {
		this.restartNeeded = value;
	}

	@Override
	public String toString() {
		Throwable failure = this.cause;
		if (failure instanceof MembershipException) {
			return String.valueOf(failure.getMessage());
		}
		return (failure != null) ? this.thread + ": " + failure.getMessage() : "";
	}

}
