package dev.kvserver.spring.boot.observation;

import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;

import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/** Observation context for the wait for a lock or for leadership. */
public final class KvLockObservationContext extends Observation.Context {

	/** How the waiting has ended. */
	public enum Outcome {

		/** It has not ended yet. */
		NONE,

		/** The caller holds the lock, or leads. */
		ACQUIRED,

		/** Another holder had the lock for as long as the caller would wait. */
		TAKEN,

		/** The caller was interrupted or has left the queue, or the client was closed. */
		CANCELLED,

		/** The server has returned an error, or could not be reached. */
		FAILED

	}

	private final String lockName;

	private final boolean leadership;

	private volatile Outcome outcome = Outcome.NONE;

	/** Creates the context of a wait for a lock, or for a leadership. */
	public KvLockObservationContext(String lockName, boolean leadership) {
		this.lockName = lockName;
		this.leadership = leadership;
	}

	/**
	 * The name of the lock or the election, which is a part of its keys.
	 * @return the name
	 */
	public String getLockName() {
		return this.lockName;
	}

	/**
	 * Whether a candidate waits for the leadership.
	 * @return {@code false} for a lock
	 */
	public boolean isLeadership() {
		return this.leadership;
	}

	/**
	 * How the waiting has ended.
	 * @return the outcome
	 */
	public Outcome getOutcome() {
		return this.outcome;
	}

	/** Records the outcome, and returns whether it is an error. */
	public boolean end(@Nullable Object result, @Nullable Throwable failure) {
		if (result != null) {
			this.outcome = Outcome.ACQUIRED;
		}
		else if (failure == null || failure instanceof TimeoutException) {
			this.outcome = Outcome.TAKEN;
		}
		else {
			this.outcome = (failure instanceof CancellationException) ? Outcome.CANCELLED : Outcome.FAILED;
		}
		return this.outcome == Outcome.FAILED;
	}

}
