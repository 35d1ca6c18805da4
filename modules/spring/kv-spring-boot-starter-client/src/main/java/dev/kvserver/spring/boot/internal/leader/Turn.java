package dev.kvserver.spring.boot.internal.leader;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/** A call of a leader's method that has begun. */
@FunctionalInterface
public interface Turn {

	/** A call that has no record. */
	Turn UNRECORDED = (outcome) -> CompletableFuture.completedFuture(null);

	/**
	 * Ends the turn. Must be called once, and does not block.
	 * @return completes normally when the leadership can be handed over
	 */
	CompletableFuture<?> end(Outcome outcome);

	/** The state of a turn. */
	enum Outcome {

		NONE, RUNNING, SUCCEEDED, FAILED, UNFINISHED;

		public String text() {
			return name().toLowerCase(Locale.ROOT);
		}

	}

	/** Decides whether a call on the leader takes place. */
	@FunctionalInterface
	interface Gate {

		Gate OPEN = () -> UNRECORDED;

		Gate CLOSED = () -> null;

		/** Returns {@code null} if the call is to be skipped. May block. */
		@Nullable Turn begin();

	}

}
