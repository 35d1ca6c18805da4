package dev.kvserver.client.lease;

import dev.kvserver.proto.etcdserverpb.Compare;

/**
 * A lock, a permit, a claim or a leadership that is held. Thread-safe: any thread can use
 * and close it, and no method blocks.
 * <p>
 * It has a lease that is renewed in the background. If the server cannot be reached until
 * the lease expires, the ownership is lost. A process that was suspended may notice that
 * too late and still write. The ownership is also lost if somebody deletes or overwrites
 * its key, or revokes its lease, and if the server is restored without the key. The
 * holder is notified of that a moment later. {@link #condition()} prevents late writes to
 * the same store, and {@link #token()} to other systems.
 */
public interface KvOwnership extends AutoCloseable {

	/**
	 * The name of the lock, semaphore, queue or election.
	 * @return the name, without the prefix of the locks
	 */
	String name();

	/**
	 * The fencing token, a number that is greater for each later holder of the same name.
	 * A resource that remembers the greatest token and rejects smaller ones is protected
	 * from former holders. Holders that share a name, such as readers, have their tokens
	 * in the order in which they have entered the server's queue. If the server only has
	 * its data in memory, the tokens start again after a restart. Store all 64 bits: a
	 * recovery raises the revision far above the range of an {@code int}.
	 * @return the revision that created the key of this hold, above 0
	 */
	long token();

	/**
	 * Whether the ownership is valid: its lease cannot have expired by the client's
	 * clock, and the server has not reported that its key is gone. There is no request.
	 * @return {@code false} once it was closed or is lost
	 */
	boolean isHeld();

	/**
	 * A condition for transactions that must only write while this is held.
	 * @return a comparison that is true as long as the key of this hold exists
	 */
	Compare condition();

	/**
	 * Registers an action for the loss of the ownership. If the lease expires, it runs
	 * before another client can hold the same name, unless this process was suspended. It
	 * does not run after {@link #close()}.
	 * @param action runs once on a thread of the client's listeners, and may block; if
	 * the ownership is already lost, it runs immediately on the calling thread
	 */
	void onLost(Runnable action);

	/**
	 * Releases the ownership without waiting for the server. Has no effect if it is
	 * already lost or closed.
	 */
	@Override
	void close();

}
