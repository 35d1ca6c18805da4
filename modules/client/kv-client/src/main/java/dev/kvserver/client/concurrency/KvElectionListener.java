package dev.kvserver.client.concurrency;

import dev.kvserver.client.lease.KvOwnership;

/**
 * Notified when a candidate gains and loses the leadership. There is one call at a time,
 * on a thread of the client's listeners. Work that lasts as long as the leadership needs
 * its own thread, since {@link #onRevoked} is only called after {@link #onGranted} has
 * returned.
 */
@FunctionalInterface
public interface KvElectionListener {

	/**
	 * Called when the candidate has become the leader. If it throws anything, the
	 * candidate {@link KvElection#stepDownAfterFailure gives up} the leadership.
	 * @param leadership the leadership; its token is greater than those of all previous
	 * leaders
	 */
	void onGranted(KvOwnership leadership);

	/**
	 * Called when the candidate has lost its leadership or is about to release it. Work
	 * that needs a single leader must end. If the leadership is released,
	 * {@link KvOwnership#isHeld()} is still {@code true}, and the next candidate leads
	 * after this method has returned. If it was lost, another one may lead soon.
	 * @param leadership the leadership that was passed to {@link #onGranted}
	 */
	default void onRevoked(KvOwnership leadership) {
	}

}
