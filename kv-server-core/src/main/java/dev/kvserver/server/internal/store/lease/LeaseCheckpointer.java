package dev.kvserver.server.internal.store.lease;

import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Writes the remaining time of leases to the log, as checkpoints.
 */
public interface LeaseCheckpointer {

	/**
	 * Proposes one entry. Called by the lease thread; must not block. Entries are applied
	 * in the order in which they are proposed.
	 * @param ids the leases, at least one; some may not exist when the entry is applied
	 * @param remainingSeconds the remaining time of each lease, 0 for its full TTL
	 * @param outcome called once, by any thread: with {@code null} when the entry has
	 * been applied, otherwise with the failure that left the outcome unknown
	 */
	void checkpoint(long[] ids, long[] remainingSeconds, Consumer<@Nullable Throwable> outcome);

}
