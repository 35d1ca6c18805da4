package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.SystemTimer;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease that is renewed three times within its time to live. It counts as lost when
 * nine tenths of the time to live have passed since the last successful renewal was
 * <em>sent</em>. The server counts from the renewal's arrival, so listeners have at least
 * the last tenth to stop the work that the lease protects.
 * <p>
 * A store gives its leases their full time to live again after an outage. A lease whose
 * keys others wait for would then outlast the outage, although its holder has long given
 * up. The revocation of such a lease is therefore repeated until the store responds.
 */
public final class KeepAliveLease implements KvLease {

	private static final Logger logger = LoggerFactory.getLogger(KeepAliveLease.class);

	private static final int RENEWALS_PER_TTL = 3;

	/** A failed renewal is retried sooner. */
	private static final int ATTEMPTS_PER_TTL = 20;

	private static final int MARGINS_PER_TTL = 10;

	private static final Duration MAX_REVOCATION_BACKOFF = Duration.ofSeconds(1);

	private final WriteExecutor executor;

	private final ClientScheduler scheduler;

	private final KvTimer timer;

	private final Executor listeners;

	private final Consumer<KvLease> listener;

	private final Consumer<KeepAliveLease> onEnd;

	private final long id;

	private final Duration timeToLive;

	private final CompletableFuture<Void> finished = new CompletableFuture<>();

	private volatile boolean alive = true;

	/** Whether the lease has ended here, while the server may still have it. */
	private volatile boolean lingering;

	/** Tells whether work relies on the lease, although the client is being closed. */
	private volatile BooleanSupplier inUse = () -> false;

	/** Until when the lease is certainly valid, by the timer's clock. */
	private volatile long deadline;

	/** Guarded by this. */
	private Runnable nextRenewal = () -> {
	};

	/** Guarded by this. */
	private Runnable nextCheck = () -> {
	};

	/**
	 * Creates a lease that is not renewed yet.
	 * @param executor sends the requests
	 * @param scheduler times the renewals
	 * @param listener notified when the lease is lost
	 * @param granted the response of the server
	 * @param sent when the request was sent
	 * @param onEnd called when the lease was revoked or is lost
	 */
	KeepAliveLease(WriteExecutor executor, ClientScheduler scheduler, Consumer<KvLease> listener,
			LeaseGrantResponse granted, long sent, Consumer<KeepAliveLease> onEnd) {
		this.executor = executor;
		this.scheduler = scheduler;
		this.timer = scheduler.timer();
		this.listeners = scheduler.listeners();
		this.listener = listener;
		this.onEnd = onEnd;
		this.id = granted.getID();
		this.timeToLive = Duration.ofSeconds(granted.getTTL());
		this.deadline = deadline(sent, this.timeToLive);
	}

	void start() {
		renewIn(this.timeToLive.dividedBy(RENEWALS_PER_TTL));
		check();
	}

	@Override
	public long id() {
		return this.id;
	}

	@Override
	public Duration timeToLive() {
		return this.timeToLive;
	}

	@Override
	public boolean isAlive() {
		return this.alive && remainingNanos() > 0;
	}

	@Override
	public Duration remaining() {
		return this.alive ? Duration.ofNanos(Math.max(0, remainingNanos())) : Duration.ZERO;
	}

	private long remainingNanos() {
		return this.deadline - this.timer.nanoTime();
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // the caller does not wait
	public void close() {
		release();
	}

	/**
	 * Revokes the lease. The result completes when the server has responded, even on a
	 * repeated call.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	public CompletableFuture<?> release() {
		if (end()) {
			Futures.detached(() -> this.executor.revoke(this.id)).whenComplete((response, failure) -> {
				if (failure != null) {
					logger.debug("Lease {} could not be revoked, it ends by itself", this.id, failure);
					this.lingering = true;
				}
				finish();
			});
		}
		return this.finished;
	}

	/**
	 * Lets the lease expire instead of revoking it, if it is in use at the client's
	 * close.
	 */
	public void expireIfInUse(BooleanSupplier use) {
		this.inUse = use;
	}

	/** Ends the lease, since the client is being closed. */
	CompletableFuture<?> closeWithClient() {
		if (this.inUse.getAsBoolean()) {
			abandon();
		}
		return release();
	}

	/** Stops renewing the lease without revoking it. The listener is not notified. */
	public void abandon() {
		if (end()) {
			this.lingering = true;
			finish();
		}
	}

	/**
	 * Makes sure that the server does not keep the lease after it has ended here. If it
	 * may, the lease is revoked as soon as its time to live has passed. That is repeated
	 * until the server responds or the client is closed.
	 */
	public void revokeIfLingering() {
		Futures.onDone(this.finished, (_, _) -> {
			if (this.lingering) {
				Duration left = this.timeToLive.dividedBy(MARGINS_PER_TTL).plusNanos(remainingNanos());
				revokeIn(left.isPositive() ? left : Duration.ZERO, this.scheduler.newBackoff(MAX_REVOCATION_BACKOFF));
			}
		});
	}

	private void revokeIn(Duration delay, Backoff backoff) {
		this.timer.schedule(() -> {
			if (!this.scheduler.isClosed()) {
				Futures.onDone(Futures.detached(() -> this.executor.revoke(this.id)), (_, failure) -> {
					if (failure != null && CallFailures.isTransient(Futures.unwrap(failure))) {
						revokeIn(backoff.next(), backoff);
					}
				});
			}
		}, delay);
	}

	private void finish() {
		this.onEnd.accept(this);
		this.finished.complete(null);
	}

	private synchronized void renewIn(Duration delay) {
		if (this.alive) {
			this.nextRenewal.run();
			this.nextRenewal = this.timer.schedule(this::renew, delay);
		}
	}

	/** The next renewal does not wait for the response to this one. */
	private void renew() {
		if (!isAlive()) {
			// After a pause of the process, a renewal would only delay the next holder.
			lapse();
			return;
		}
		renewIn(this.timeToLive.dividedBy(RENEWALS_PER_TTL));
		var unused = sendRenewal();
	}

	/** Completes when the response was processed. */
	CompletableFuture<?> sendRenewal() {
		long sent = this.timer.nanoTime();
		return this.executor.sender().renew(this.id).whenComplete((response, failure) -> {
			if (response != null) {
				renewed(response, sent);
			}
			else if (failure != null) {
				notRenewed(failure);
			}
		});
	}

	private void renewed(LeaseKeepAliveResponse response, long sent) {
		if (response.getTTL() <= 0) {
			lose("the server has ended it");
			return;
		}
		extend(deadline(sent, Duration.ofSeconds(response.getTTL())));
	}

	private static long deadline(long sent, Duration timeToLive) {
		return sent + timeToLive.minus(timeToLive.dividedBy(MARGINS_PER_TTL)).toNanos();
	}

	/** A late response does not revive a lease that was already reported as not alive. */
	private synchronized void extend(long until) {
		if (remainingNanos() > 0 && until - this.deadline > 0) {
			this.deadline = until;
		}
	}

	private void notRenewed(Throwable failure) {
		if (Futures.failedWith(failure, EtcdError.LEASE_NOT_FOUND)) {
			lose("the server does not have it");
			return;
		}
		logger.debug("Lease {} could not be renewed", this.id, failure);
		// Retry with jitter, since an error also fails all other renewals on the same
		// stream.
		renewIn(this.timeToLive.dividedBy(ThreadLocalRandom.current().nextInt(ATTEMPTS_PER_TTL, 2 * ATTEMPTS_PER_TTL)));
	}

	private void check() {
		long left = remainingNanos();
		if (left <= 0) {
			lapse();
			return;
		}
		synchronized (this) {
			if (this.alive) {
				this.nextCheck = this.timer.schedule(this::check, Duration.ofNanos(left));
			}
		}
	}

	private void lapse() {
		if (this.alive) {
			this.lingering = true;
		}
		lose("it could not be renewed in time");
	}

	private void lose(String reason) {
		if (!end()) {
			return;
		}
		logger.warn("Lease {} is lost: {}", Long.toHexString(this.id), reason);
		finish();
		this.listeners.execute(() -> SystemTimer.runLogged(() -> this.listener.accept(this)));
	}

	/** Ends the lease; returns whether it was alive. */
	private synchronized boolean end() {
		if (!this.alive) {
			return false;
		}
		this.alive = false;
		this.nextRenewal.run();
		this.nextCheck.run();
		return true;
	}

}
