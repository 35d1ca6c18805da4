package dev.kvserver.client.queue;

import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.session.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;

/**
 * The right of one worker to process an item of a {@link KvQueue}. While the claim is
 * held, no other worker receives the item. The client keeps the claim alive, so the work
 * can take any time.
 * <p>
 * When the work is done, call {@link #acknowledge()} to delete the item. If the claim is
 * closed or lost before that, the item returns to the queue.
 * <p>
 * A claim can be lost like a lock, and can fence writes like a lock; see
 * {@link KvOwnership}. Each later claim of the same item has a greater {@link #token()}.
 * This class is thread-safe.
 *
 * @param <T> the type of the item
 */
public final class KvClaim<T> implements KvOwnership {

	private final OwnedKey ownership;

	private final QueueItems.Claimed claimed;

	private final T value;

	private final KvQueue<T> queue;

	KvClaim(KvQueue<T> queue, QueueItems.Claimed claimed, T value) {
		this.ownership = claimed.ownership();
		this.claimed = claimed;
		this.value = value;
		this.queue = queue;
	}

	/**
	 * The id of the item, by which a worker can recognize work that was already done.
	 * @return what {@link KvQueue#add} has returned
	 */
	public String id() {
		return this.claimed.id().toStringUtf8();
	}

	/**
	 * The item.
	 * @return the decoded value
	 */
	public T value() {
		return this.value;
	}

	/**
	 * How often a worker has received the item.
	 * @return 1 for its first claim
	 */
	public long attempt() {
		return this.claimed.attempt();
	}

	/**
	 * The item as it was stored when it was claimed.
	 * @return its key and its bytes
	 */
	public KvEntry entry() {
		return this.claimed.item();
	}

	/**
	 * Deletes the item from the queue, and ends the claim. Blocks until the deletion is
	 * stored.
	 * @return {@code false} if the claim was already lost or ended. In that case, this
	 * call has not deleted the item, and another worker may have it
	 * @throws dev.kvserver.api.KvException if the request fails. The claim ends all the
	 * same. The item is then either deleted, or returns to the queue
	 */
	public boolean acknowledge() {
		return this.queue.acknowledge(this.claimed);
	}

	/**
	 * Ends the claim because the work has failed. If the item has attempts left, this is
	 * the same as {@link #close()}. If this was the last attempt, the call blocks until
	 * the item is moved to the {@link KvQueue#failed() failed items}.
	 * {@link KvQueue#failure} then returns the exception.
	 * @param cause why the work has failed
	 * @throws dev.kvserver.api.KvException if a request fails. The claim ends anyway, and
	 * the next worker gives the item up
	 */
	public void fail(Throwable cause) {
		try {
			this.queue.failIfLastAttempt(this.claimed, cause);
		}
		finally {
			close();
		}
	}

	/**
	 * Returns the item to the queue without a delay, and does not count this attempt. Use
	 * it if the worker has to stop. Blocks until that is durable. Has no effect if the
	 * claim has ended.
	 * @throws dev.kvserver.api.KvException if the request fails. The item returns anyway,
	 * but the attempt may count
	 */
	public void putBack() {
		this.queue.putBack(this.claimed);
	}

	@Override
	public String name() {
		return this.ownership.name();
	}

	@Override
	public long token() {
		return this.ownership.token();
	}

	@Override
	public boolean isHeld() {
		return this.ownership.isHeld();
	}

	@Override
	public Compare condition() {
		return this.ownership.condition();
	}

	@Override
	public void onLost(Runnable action) {
		this.ownership.onLost(action);
	}

	/**
	 * Returns the item to the queue without waiting for the server. It is free again
	 * after the delay of the {@link KvRetryPolicy}. Has no effect if the claim was
	 * acknowledged, lost or closed.
	 */
	@Override
	public void close() {
		this.queue.release(this.claimed);
	}

}
