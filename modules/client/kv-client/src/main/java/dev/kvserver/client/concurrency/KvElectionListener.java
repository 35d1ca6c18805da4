package dev.kvserver.client.concurrency;

import dev.kvserver.client.lease.KvOwnership;

/**
 * Notified when a candidate gains and loses the leadership. The methods are called one at
 * a time, on one of the client's listener threads. Work that lasts as long as the
 * leadership needs its own thread, since {@link #onRevoked} is only called after
 * {@link #onGranted} has returned.
 */
@FunctionalInterface
public interface KvElectionListener {

	/**
	 * Called when the candidate has become the leader. If this method throws, the
	 * candidate {@link KvElection#stepDownAfterFailure gives up} the leadership.
	 * @param leadership the leadership; its token is greater than those of all previous
	 * leaders
	 */
	void onGranted(KvOwnership leadership);

	/**
	 * Called when the candidate has lost its leadership or is about to release it. Work
	 * that requires a single leader must stop. If the leadership is being released,
	 * {@link KvOwnership#isHeld()} is still {@code true}, and the next candidate leads
	 * after this method has returned. If the leadership was lost, another candidate may
	 * become the leader soon.
	 * @param leadership the leadership that was passed to {@link #onGranted}
	 */
	default void onRevoked(KvOwnership leadership) {
	}

}
