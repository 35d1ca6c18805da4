package dev.kvserver.client.lease;

import dev.kvserver.proto.etcdserverpb.Compare;

/**
 * A lock, a semaphore permit or a leadership that has been acquired. Close it to release
 * it. Any thread can use and close it, and no method blocks.
 * <p>
 * An ownership is a key with a lease, which the client renews in the background. The
 * ownership can be lost while its holder is still working:
 * <ul>
 * <li>The lease expires, because the server cannot be reached. The holder is notified
 * before that happens, unless its process was paused.</li>
 * <li>Somebody deletes or overwrites the key, or revokes the lease. The holder is
 * notified a moment later.</li>
 * <li>The store is restored without the key. The holder is notified a moment later.</li>
 * </ul>
 * So a former holder may still write. To prevent such writes in the same store, add
 * {@link #condition()} to their transactions. To prevent them in another system, send
 * {@link #token()} with each write.
 */
public interface KvOwnership extends AutoCloseable {

	/**
	 * The name of the lock, semaphore or election.
	 * @return the name, without the key prefix
	 */
	String name();

	/**
	 * Returns the fencing token, a number that increases with each new holder of the same
	 * name. Send it with each write to another system. If that system remembers the
	 * greatest token and rejects smaller ones, former holders cannot write to it.
	 * <p>
	 * Some ownerships have several holders at a time, such as the readers of a read-write
	 * lock. Their tokens reflect the order in which their requests reached the server.
	 * <p>
	 * Store all 64 bits of a token, since the token is a revision, and the revisions of
	 * an application's store are far above the range of an {@code int}.
	 * @return the revision that created this ownership's key, above 0
	 */
	long token();

	/**
	 * Whether the ownership is still valid. It is valid if, according to the client's
	 * clock, its lease cannot have expired yet, and the server has not reported that its
	 * key is gone. Sends no request.
	 * @return {@code false} once it was closed or is lost
	 */
	boolean isHeld();

	/**
	 * A condition for transactions that should write only while this ownership is held.
	 * @return a comparison that is true as long as this ownership's key exists
	 */
	Compare condition();

	/**
	 * Registers an action to run when the ownership is lost. If the lease expires, the
	 * action runs before another client can hold the same name, unless this process was
	 * suspended. It does not run after {@link #close()}.
	 * @param action runs once on one of the client's listener threads, and may block; if
	 * the ownership is already lost, it runs immediately on the calling thread
	 */
	void onLost(Runnable action);

	/**
	 * Releases the ownership without waiting for the server. Has no effect if it is
	 * already closed. Close a lost ownership too, when its work has ended: the client
	 * then revokes the lease, which could otherwise delay the next holder after an
	 * outage.
	 */
	@Override
	void close();

}
