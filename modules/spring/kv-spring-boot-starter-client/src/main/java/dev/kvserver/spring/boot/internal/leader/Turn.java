package dev.kvserver.spring.boot.internal.leader;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.job.KvJobOutcome;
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
	CompletableFuture<?> end(KvJobOutcome outcome);

	/**
	 * Decides whether a call takes place.
	 *
	 * @param ownership provides the right to make the call, or {@code null} if this
	 * instance lacks it; does not block
	 * @param beginning begins the turn, or provides {@code null} if the call is to be
	 * skipped; may block
	 */
	record Gate(Supplier<@Nullable KvOwnership> ownership, Supplier<@Nullable Turn> beginning) {

		/** Returns a gate for the same owner that records nothing. */
		Gate unrecorded() {
			return new Gate(this.ownership, () -> UNRECORDED);
		}

	}

}
