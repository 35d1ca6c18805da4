package dev.kvserver.spring.boot.internal.support;

import dev.kvserver.client.internal.lease.OwnedKey;

/**
 * A bean whose local copies learn of other instances' changes with a delay. A thread that
 * has acquired a lock lets them catch up, so that it sees what the previous holder did.
 */
public interface LaggingCopies {

	/**
	 * Returns when no copy is older than the grant of a lock. Never fails.
	 * @param lock of several locks, the one that was granted last
	 */
	void catchUp(OwnedKey lock);

}
