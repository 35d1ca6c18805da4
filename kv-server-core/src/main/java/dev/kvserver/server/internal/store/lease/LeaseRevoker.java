package dev.kvserver.server.internal.store.lease;

/**
 * Revokes expired leases through the log.
 */
public interface LeaseRevoker {

	/**
	 * Proposes one entry that revokes leases. Called by the lease thread; must not block.
	 * Whether the entry was applied is visible in the leases.
	 * @param ids the leases, at least one; some may not exist when the entry is applied
	 * @return {@code false} if the proposal was rejected immediately, so that it is soon
	 * repeated
	 */
	boolean revoke(long[] ids);

}
