package dev.kvserver.client.lease;

import java.time.Duration;

/**
 * A lease that the client renews in the background. A lease is a timer in the server:
 * when it expires or is revoked, the server deletes all keys that are attached to it. So
 * these keys disappear if the process dies. This type is thread-safe.
 * <p>
 * The lease is lost if it no longer exists on the server, or if it could not be renewed
 * in time. The listener that was passed to {@code KvClient.lease} is then called once, on
 * one of the client's listener threads, and may block. If the renewals have failed, the
 * listener is called before the lease can expire on the server, with a safety margin of
 * 10% of the time to live. This margin leaves time to stop the work that the lease
 * protects.
 */
public interface KvLease extends AutoCloseable {

	/**
	 * The id of the lease.
	 * @return the id, not 0
	 */
	long id();

	/**
	 * How long the lease remains valid without a renewal.
	 * @return the time to live that the server granted
	 */
	Duration timeToLive();

	/**
	 * Whether the lease is certainly valid on the server. The result is computed from the
	 * current time, so it is correct even if the listener is notified late. The result
	 * becomes {@code false} before the lease can expire on the server, with a safety
	 * margin of 10% of the time to live.
	 * @return {@code false} once the lease was closed or is lost
	 */
	boolean isAlive();

	/**
	 * How long the lease is certainly valid if it is not renewed again.
	 * @return the remaining time, 0 if it is not alive
	 */
	Duration remaining();

	/**
	 * Revokes the lease, which deletes its keys. Does not wait for the server. Has no
	 * effect if the lease is already closed or lost.
	 */
	@Override
	void close();

}
