package dev.kvserver.server.internal.store.lease;

/**
 * Revokes expired leases through the log.
 */
public interface LeaseRevoker {

	/**
	 * Proposes one entry that revokes leases. Called by the lease thread; must not block.
	 * There is no callback: the caller sees that the entry was applied when the leases
	 * are removed.
	 * @param ids the leases, at least one; some may not exist when the entry is applied
	 * @return {@code false} if the proposal was rejected immediately, in which case the
	 * caller retries it soon
	 */
	boolean revoke(long[] ids);

}
