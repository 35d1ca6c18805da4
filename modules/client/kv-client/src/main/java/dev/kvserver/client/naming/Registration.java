package dev.kvserver.client.naming;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.lease.OwnKeyWatch;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.internal.runtime.Recoverable.Progress;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * Keeps an instance's key in the store, attached to a lease. Writes the key again with a
 * new lease if the lease is lost, or if the key is deleted or overwritten. If the key has
 * a different lease, another instance has registered with the same id. That key is left
 * alone as long as it exists, since the two instances would otherwise keep overwriting
 * each other. If the outcome of a write is unknown, the lease is revoked, which deletes
 * the key if it was written.
 */
final class Registration implements KvRegistration, Recoverable {

	private static final Logger logger = LoggerFactory.getLogger(Registration.class);

	private final StoreWriter writer;

	private final Leases leases;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final Duration timeToLive;

	private final String key;

	private final String id;

	private volatile ByteString value;

	private final CompletableFuture<Void> first = new CompletableFuture<>();

	/** Guarded by this. */
	private final Backoff backoff;

	/** The lease of the key that was set. Guarded by this. */
	private @Nullable KvLease lease;

	/** The watch on the key that was set. Guarded by this. */
	private @Nullable OwnKeyWatch watch;

	/** Whether another instance has taken over the key. Guarded by this. */
	private boolean replaced;

	/** The lease with which the key was set last, 0 before the first time. */
	private volatile long lastLease;

	private volatile boolean closed;

	Registration(StoreWriter writer, Leases leases, StoreWatcher watcher, ClientScheduler scheduler,
			ClientLifecycle lifecycle, Duration timeToLive, String service, KvServiceInstance instance) {
		this.writer = writer;
		this.leases = leases;
		this.watcher = watcher;
		this.scheduler = scheduler;
		this.lifecycle = lifecycle;
		this.timeToLive = timeToLive;
		this.key = service + "/" + instance.id();
		this.id = instance.id();
		this.value = InstanceJson.write(instance);
		this.backoff = scheduler.newBackoff();
	}

	void start() {
		this.lifecycle.recoverables().add(this);
		register();
	}

	private void register() {
		if (this.closed) {
			return;
		}
		CompletableFuture<KvLease> granted;
		try {
			granted = this.leases.keepAlive(this.timeToLive, this::onLost);
		}
		catch (IllegalStateException ex) {
			logger.debug("{} is not registered again, since the client is closed", this.key, ex);
			return;
		}
		Futures.onDone(granted, (next, failure) -> {
			if (next != null) {
				put(next);
			}
			else if (failure != null) {
				scheduleRetry(failure);
			}
		});
	}

	private void put(KvLease next) {
		Futures.onDone(this.writer.submit(Write.of(putOperation(next)).idempotent()), (response, failure) -> {
			if (failure != null) {
				next.close();
				scheduleRetry(failure);
			}
			else {
				done(next);
			}
		});
	}

	/** Only the first write replaces another instance. */
	private RequestOp putOperation(KvLease next) {
		ByteString name = Keys.of(this.key);
		RequestOp put = Requests.putOp(name, this.value, next.id());
		long last = this.lastLease;
		if (last == 0) {
			return put;
		}
		TxnRequest ifOwn = Requests.txnIf(Requests.hasLease(name, last), put);
		return Requests
			.op(Requests.txnIf(Requests.hasLease(name, 0), put).toBuilder().addFailure(Requests.op(ifOwn)).build());
	}

	private void done(KvLease next) {
		OwnKeyWatch changes = new OwnKeyWatch(this.watcher, this.scheduler, Keys.of(this.key),
				(entry) -> compare(next, entry));
		synchronized (this) {
			this.backoff.reset();
			this.lease = next;
			this.watch = changes;
			this.lastLease = next.id();
		}
		if (this.closed) {
			end(next);
		}
		else if (!next.isAlive()) {
			// The lease was lost before this.lease was set, so onLost ignored the loss.
			onLost(next);
		}
		else {
			logger.debug("{} is registered", this.key);
			changes.start();
			this.first.complete(null);
		}
	}

	private void compare(KvLease own, @Nullable KvEntry entry) {
		if (entry != null && entry.lease() != 0 && entry.lease() != own.id()) {
			replaced(own);
		}
		else if (entry != null && entry.lease() == own.id()) {
			regained(own);
			// The value may be stale, since an update can overtake an earlier write.
			if (!entry.value().equals(this.value)) {
				rewrite(own);
			}
		}
		else if (end(own)) {
			logger.warn("{} was deleted or overwritten, and is registered again", Text.quote(this.key));
			register();
		}
	}

	@Override
	public void update(KvServiceInstance instance) {
		Checks.require(instance.id().equals(this.id), "id", instance.id(), this.id);
		ByteString next = InstanceJson.write(instance);
		KvLease own;
		synchronized (this) {
			own = next.equals(this.value) ? null : this.lease;
			this.value = next;
		}
		if (own != null) {
			rewrite(own);
		}
	}

	/**
	 * Sets the value if the key still has the given lease. Otherwise, the key's watch
	 * sees the change and handles it.
	 */
	private void rewrite(KvLease own) {
		ByteString name = Keys.of(this.key);
		Compare leased = Requests.hasLease(name, own.id());
		Futures.onDone(
				this.writer
					.submit(Write.of(Requests.txnIf(leased, Requests.putOp(name, this.value, own.id()))).idempotent()),
				(response, failure) -> {
					if (failure != null && isCurrent(own)) {
						this.scheduler.timer().schedule(() -> rewrite(own), this.scheduler.maxBackoff());
					}
				});
	}

	private synchronized boolean isCurrent(KvLease own) {
		return this.lease == own && !this.scheduler.isClosed();
	}

	private synchronized void regained(KvLease own) {
		if (this.lease == own) {
			this.replaced = false;
		}
	}

	private synchronized void replaced(KvLease own) {
		if (this.lease == own && !this.replaced) {
			this.replaced = true;
			logger.warn("{} was replaced by another instance with the same id", Text.quote(this.key));
		}
	}

	/**
	 * If the given lease is the current one, revokes it and closes the watch on the key.
	 * Returns whether the lease was the current one.
	 */
	private boolean end(KvLease ended) {
		OwnKeyWatch changes;
		synchronized (this) {
			if (this.lease != ended) {
				return false;
			}
			changes = requireNonNull(this.watch);
			this.lease = null;
			this.watch = null;
		}
		changes.close();
		ended.close();
		return true;
	}

	private void scheduleRetry(Throwable failure) {
		Duration delay;
		synchronized (this) {
			if (this.backoff.isFirstAttempt() && !this.closed) {
				logger.warn("{} cannot be registered now. This is retried until it succeeds: {}", Text.quote(this.key),
						Futures.unwrap(failure).toString());
			}
			delay = this.backoff.next();
		}
		this.scheduler.timer().schedule(this::register, delay);
	}

	private void onLost(KvLease ended) {
		if (end(ended)) {
			register();
		}
	}

	@Override
	public CompletableFuture<Void> registered() {
		return this.first.copy();
	}

	@Override
	public synchronized boolean isRegistered() {
		return !this.closed && !this.replaced && this.lease != null && this.lease.isAlive();
	}

	@Override
	public synchronized Progress recover() {
		return (this.lease != null && this.lease.isAlive()) ? Progress.DONE : Progress.PENDING;
	}

	@Override
	public void close() {
		this.closed = true;
		this.lifecycle.recoverables().remove(this);
		this.first.completeExceptionally(new CancellationException("The registration was closed"));
		KvLease current;
		synchronized (this) {
			current = this.lease;
		}
		if (current != null) {
			end(current);
		}
	}

}
