package dev.kvserver.client.internal.budget;

import java.util.concurrent.CompletableFuture;

/** Deletes a feature's least valuable entries. */
@FunctionalInterface
public interface Evictor {

	/**
	 * Deletes one bounded batch, and is called again at once if that was not enough. The
	 * calls of one instance do not overlap. Must neither block nor write through the
	 * budget.
	 * @return the number of deleted entries, which is 0 if other instances were faster
	 */
	CompletableFuture<Long> evict(Budget.Shortage shortage);

}
