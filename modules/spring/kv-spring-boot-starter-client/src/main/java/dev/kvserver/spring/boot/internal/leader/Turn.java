package dev.kvserver.spring.boot.internal.leader;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.spring.boot.internal.leader.JobRecord.Outcome;
import org.jspecify.annotations.Nullable;

/** A call of a leader's method that has begun. */
@FunctionalInterface
interface Turn {

	/** A call that has no record. */
	Turn UNRECORDED = (outcome) -> CompletableFuture.completedFuture(null);

	/**
	 * Ends the turn. Must be called once, and does not block.
	 * @return completes normally when the leadership can be handed over
	 */
	CompletableFuture<?> end(Outcome outcome);

	/** Decides whether a call on the leader takes place. */
	@FunctionalInterface
	interface Gate {

		Gate OPEN = () -> UNRECORDED;

		Gate CLOSED = () -> null;

		/** Returns {@code null} if the call is to be skipped. May block. */
		@Nullable Turn begin();

	}

}
