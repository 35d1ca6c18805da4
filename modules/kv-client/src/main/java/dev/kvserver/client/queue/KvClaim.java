package dev.kvserver.client.queue;

import java.util.List;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.session.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;

/**
 * An item of a {@link KvQueue} that belongs to one worker for now. If the claim is closed
 * or lost before it is acknowledged, the item returns to the queue. Each later claim of
 * the item has a greater {@link #token()}. Thread-safe.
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
	 * Removes the item from the queue and ends the claim. Blocks until that is durable.
	 * @return {@code false} if the claim was lost or has ended before; this call has not
	 * removed the item then, and another worker may have it
	 * @throws dev.kvserver.api.KvException if the request fails. The claim ends anyway,
	 * and the item is either removed or returns
	 */
	public boolean acknowledge() {
		return Futures.await(this.ownership.releaseWith(List.of(Requests.deleteOp(entry().key()))));
	}

	/**
	 * Ends the claim like {@link #close()}, because the work has failed. If this was the
	 * last attempt, the call blocks until the item is one of the failed ones, and
	 * {@link KvQueue#failure} then has the exception.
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
