package dev.kvserver.server.internal.engine;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.api.internal.Reasons;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import org.jspecify.annotations.Nullable;

/**
 * The failure of an engine, if there is one. If the disk has failed, durable data can
 * still be read. After any other failure, such as a bug or a lack of memory, the state
 * may be wrong and all calls are rejected. Thread-safe.
 */
public final class EngineFailure {

	private final Runnable onReport;

	private final List<Runnable> onDown = new CopyOnWriteArrayList<>();

	private volatile Runnable onBroken = () -> {
	};

	private volatile @Nullable Throwable cause;

	private volatile String thread = "";

	private volatile boolean restartNeeded;

	private volatile String outdated = "";

	/** The action runs on the thread that has failed, and must not allocate memory. */
	EngineFailure(Runnable onReport) {
		this.onReport = onReport;
	}

	/**
	 * Reports the failure of a thread. A later failure only replaces the first one if it
	 * is more severe. Does not allocate memory, since the failure can be a lack of
	 * memory.
	 */
	public void report(String failedThread, Throwable failure) {
		set(failedThread, failure);
		if (isBroken()) {
			this.onBroken.run();
		}
		this.onReport.run();
	}

	private synchronized void set(String failedThread, Throwable failure) {
		boolean worse = isBroken(failure) && !isBroken();
		if (this.cause == null || worse) {
			this.thread = failedThread;
			this.cause = failure;
		}
	}

	/** Reports why the engine has to be replaced although it has not failed. */
	public void reportOutdated(String reason) {
		this.outdated = reason;
		this.onReport.run();
	}

	/** Returns why the engine has to be replaced, or an empty string if it does not. */
	public String outdated() {
		return this.outdated;
	}

	/**
	 * Sets the action to run as soon as the state may be wrong. It must not allocate
	 * memory.
	 */
	void onBroken(Runnable action) {
		this.onBroken = action;
		if (isBroken()) {
			action.run();
		}
	}

	/**
	 * Adds a listener that is called on any thread when the failed engine is shut down.
	 * If the engine has already failed, the listener is called immediately.
	 * @return removes the listener
	 */
	public Runnable onDown(Runnable listener) {
		this.onDown.add(listener);
		if (this.cause != null) {
			listener.run();
		}
		return () -> this.onDown.remove(listener);
	}

	void notifyDown() {
		this.onDown.forEach(Runnable::run);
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
		if (failure instanceof MembershipException || failure instanceof UnsupportedFormatException) {
			return String.valueOf(failure.getMessage());
		}
		return (failure != null) ? this.thread + ": " + Reasons.of(failure) : "";
	}

}
