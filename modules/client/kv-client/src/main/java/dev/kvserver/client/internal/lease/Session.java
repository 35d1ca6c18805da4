package dev.kvserver.client.internal.lease;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.write.KeepAliveLease;

import static java.util.Objects.requireNonNull;

/**
 * A lease that is used by one ownership at a time, which is notified when the lease is
 * lost. Thread-safe.
 */
public final class Session {

	private volatile @Nullable KeepAliveLease lease;

	/** Guarded by this. */
	private Runnable onLost = () -> {
	};

	/** Guarded by this. */
	private boolean lost;

	private volatile boolean retired;

	/** Sets the lease when it was granted. */
	Session begin(KeepAliveLease granted) {
		this.lease = granted;
		return this;
	}

	/**
	 * Assigns the lease to an ownership.
	 * @param onLost called when the lease is lost, instead of the previous ownership's
	 * action; immediately if it is already lost
	 */
	void use(Runnable onLost) {
		synchronized (this) {
			this.onLost = onLost;
			if (!this.lost) {
				return;
			}
		}
		onLost.run();
	}

	/** Prevents the lease from being reused for another ownership. */
	void retire() {
		this.retired = true;
	}

	boolean isRetired() {
		return this.retired;
	}

	public long id() {
		return lease().id();
	}

	boolean isAlive() {
		return lease().isAlive();
	}

	/**
	 * Revokes the lease, so that the server deletes its key, even if the key is still
	 * being created.
	 */
	public void end() {
		lease().close();
	}

	/** Like {@link #end()}. Completes when the server has responded, and never fails. */
	public CompletableFuture<?> revoke() {
		return lease().release();
	}

	private KeepAliveLease lease() {
		return requireNonNull(this.lease);
	}

	void onLost() {
		Runnable action;
		synchronized (this) {
			this.lost = true;
			action = this.onLost;
		}
		action.run();
	}

}
