package dev.kvserver.client;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a key with a lease, and sets it again with a new lease when that is lost. If it
 * is unknown whether the key was set, its lease is revoked, and the key is deleted with
 * it.
 */
final class Registration implements KvRegistration, KvLeaseListener {

	private static final Logger logger = LoggerFactory.getLogger(Registration.class);

	private final KvClient client;

	private final Duration timeToLive;

	private final String key;

	private final ByteString value;

	private final CompletableFuture<Void> first = new CompletableFuture<>();

	/** Guarded by this. */
	private final Backoff backoff;

	/** The lease of the key that was set. Guarded by this. */
	private @Nullable KvLease lease;

	private volatile boolean closed;

	Registration(KvClient client, Duration timeToLive, String key, ByteString value) {
		this.client = client;
		this.timeToLive = timeToLive;
		this.key = key;
		this.value = value;
		KvClient.Parts parts = client.parts();
		this.backoff = new Backoff(parts.firstBackoff(), parts.longestBackoff(), parts.timer().nanoTime());
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	void register() {
		if (this.closed) {
			return;
		}
		CompletableFuture<KvLease> granted;
		try {
			granted = this.client.leaseAsync(this.timeToLive, this);
		}
		catch (IllegalStateException ex) {
			logger.debug("{} is not registered again, since the client is closed", this.key, ex);
			return;
		}
		granted.whenComplete((next, failure) -> {
			if (next != null) {
				put(next);
			}
			else if (failure != null) {
				tryLater(failure);
			}
		});
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private void put(KvLease next) {
		this.client.putAsync(this.key, this.value, next).whenComplete((revision, failure) -> {
			if (failure != null) {
				next.close();
				tryLater(failure);
			}
			else {
				done(next);
			}
		});
	}

	private void done(KvLease next) {
		synchronized (this) {
			this.backoff.reset();
			this.lease = next;
		}
		if (this.closed) {
			next.close();
		}
		else if (!next.isAlive()) {
			// It was lost before the field was set.
			register();
		}
		else {
			logger.debug("{} is registered", this.key);
			this.first.complete(null);
		}
	}

	private void tryLater(Throwable failure) {
		Duration delay;
		synchronized (this) {
			if (this.backoff.isFresh() && !this.closed) {
				logger.warn("{} cannot be registered now. This is retried until it succeeds: {}", this.key,
						CallFailures.unwrap(failure).toString());
			}
			delay = this.backoff.next();
		}
		this.client.parts().timer().schedule(this::register, delay);
	}

	@Override
	public void onLost(KvLease ended) {
		boolean mine;
		synchronized (this) {
			mine = this.lease == ended;
		}
		if (mine) {
			register();
		}
	}

	@Override
	public CompletableFuture<Void> registered() {
		return this.first.copy();
	}

	@Override
	public synchronized boolean isRegistered() {
		return !this.closed && this.lease != null && this.lease.isAlive();
	}

	@Override
	public void close() {
		this.closed = true;
		this.first.completeExceptionally(new CancellationException("The registration was closed"));
		KvLease current;
		synchronized (this) {
			current = this.lease;
		}
		if (current != null) {
			current.close();
		}
	}

}
