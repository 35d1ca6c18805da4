package dev.kvserver.client.queue;

import java.util.List;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.session.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RequestOp;

/**
 * An item of a {@link KvQueue} that belongs to one worker for now. If the claim is closed
 * or lost before it is acknowledged, the item returns to its place in the queue. Each
 * later claim of the item has a greater {@link #token()}. Thread-safe.
 *
 * @param <T> the type of the item
 */
public final class KvClaim<T> implements KvOwnership {

	private final OwnedKey ownership;

	private final String id;

	private final T value;

	private final long attempt;

	private final RequestOp deletion;

	KvClaim(OwnedKey ownership, String id, T value, long attempt, RequestOp deletion) {
		this.ownership = ownership;
		this.id = id;
		this.value = value;
		this.attempt = attempt;
		this.deletion = deletion;
	}

	/**
	 * The id of the item, by which a worker can recognize work that was already done.
	 * @return what {@link KvQueue#add} has returned
	 */
	public String id() {
		return this.id;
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
		return this.attempt;
	}

	/**
	 * Removes the item from the queue and ends the claim. Blocks until that is durable.
	 * @return {@code false} if the claim was lost or has ended before; this call has not
	 * removed the item then, and another worker may have it
	 * @throws dev.kvserver.api.KvException if the request fails. The claim ends anyway,
	 * and the item is either removed or returns
	 */
	public boolean acknowledge() {
		return Futures.await(this.ownership.releaseWith(List.of(this.deletion)));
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
	 * Returns the item to the queue without waiting for the server. Has no effect if the
	 * claim was acknowledged, lost or closed.
	 */
	@Override
	public void close() {
		this.ownership.close();
	}

}
