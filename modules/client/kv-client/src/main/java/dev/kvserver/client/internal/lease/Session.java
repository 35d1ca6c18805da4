package dev.kvserver.client.internal.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.write.KeepAliveLease;

import static java.util.Objects.requireNonNull;

/**
 * A lease that is used by the keys of one transaction at a time. Their ownerships are
 * notified when the lease is lost. Thread-safe.
 */
public final class Session {

	private volatile @Nullable KeepAliveLease lease;

	/** Guarded by this. */
	private final List<OwnedKey> owners = new ArrayList<>();

	/** How many keys are not known to be deleted. Guarded by this. */
	private int keys;

	/**
	 * How many ownerships may still have a holder at work. A lost one counts until it is
	 * closed. Guarded by this.
	 */
	private int holders;

	/** Whether the lease will not be used again. Guarded by this. */
	private boolean ended;

	/** Guarded by this. */
	private boolean lost;

	private volatile boolean retired;

	/** Sets the lease when it was granted. */
	Session begin(KeepAliveLease granted) {
		this.lease = granted;
		return this;
	}

	/**
	 * Sets the number of keys that a transaction has written with this lease. Those that
	 * get no ownership are deleted with the lease, when the last ownership ends.
	 */
	public synchronized void wrote(int keys) {
		this.keys = keys;
	}

	/** Adds the ownership of a key, which is lost at once if the lease is. */
	void add(OwnedKey owner) {
		synchronized (this) {
			this.holders++;
			if (!this.lost) {
				this.owners.add(owner);
				return;
			}
		}
		owner.lose();
	}

	/**
	 * Removes an ownership that has ended, and returns whether none is left.
	 * @param deleted whether its key is certainly deleted
	 */
	synchronized boolean remove(OwnedKey owner, boolean deleted) {
		this.owners.remove(owner);
		this.keys -= deleted ? 1 : 0;
		this.lost |= this.owners.isEmpty() && this.keys > 0;
		return this.owners.isEmpty();
	}

	/** Prevents the lease from being reused for another ownership. */
	void retire() {
		this.retired = true;
	}

	synchronized boolean isReusable() {
		return !this.retired && this.keys == 0;
	}

	public long id() {
		return lease().id();
	}

	boolean isAlive() {
		return lease().isAlive();
	}

	/**
	 * Revokes the lease, so that the server deletes its keys, even if they are still
	 * being created.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // the caller does not wait
	public void end() {
		revoke();
	}

	/** Like {@link #end()}. Completes when the server has responded, and never fails. */
	public CompletableFuture<?> revoke() {
		boolean unused;
		synchronized (this) {
			unused = !this.ended && this.holders == 0;
			this.ended = true;
		}
		if (unused) {
			lease().revokeIfLingering();
		}
		return lease().release();
	}

	/** Notes that an ownership was closed, and that its work has ended. */
	void holderEnded() {
		boolean unused;
		synchronized (this) {
			unused = --this.holders == 0 && this.ended;
		}
		if (unused) {
			lease().revokeIfLingering();
		}
	}

	KeepAliveLease lease() {
		return requireNonNull(this.lease);
	}

	void onLost() {
		List<OwnedKey> losers;
		synchronized (this) {
			this.lost = true;
			losers = List.copyOf(this.owners);
		}
		losers.forEach(OwnedKey::lose);
	}

}
