package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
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
 */
public final class KeepAliveLease implements KvLease {

	private static final Logger logger = LoggerFactory.getLogger(KeepAliveLease.class);

	private static final int RENEWALS_PER_TTL = 3;

	/** A failed renewal is retried sooner. */
	private static final int ATTEMPTS_PER_TTL = 20;

	private static final int MARGINS_PER_TTL = 10;

	private final WriteExecutor executor;

	private final KvTimer timer;

	private final Executor listeners;

	private final Consumer<KvLease> listener;

	private final Consumer<KeepAliveLease> onEnd;

	private final long id;

	private final Duration timeToLive;

	private final CompletableFuture<Void> finished = new CompletableFuture<>();

	private volatile boolean alive = true;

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
				}
				finish();
			});
		}
		return this.finished;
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
			lose("it could not be renewed in time");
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
			lose("it could not be renewed in time");
			return;
		}
		synchronized (this) {
			if (this.alive) {
				this.nextCheck = this.timer.schedule(this::check, Duration.ofNanos(left));
			}
		}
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
