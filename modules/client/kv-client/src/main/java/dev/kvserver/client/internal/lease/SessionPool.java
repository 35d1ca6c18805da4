package dev.kvserver.client.internal.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import org.jspecify.annotations.Nullable;

/**
 * Provides a lease for each request that creates keys. If the request has no response,
 * its lease is revoked, which deletes any such key; with one lease for all requests, the
 * key would block the lock as long as the client runs. A lease that certainly has no key
 * is reused, but only for a while: if the server is restored from a snapshot, a deleted
 * key can reappear, and blocks its lock as long as its lease is renewed.
 */
public final class SessionPool {

	/** The default time to live of locks, leaderships and registrations. */
	public static final Duration DEFAULT_TIME_TO_LIVE = Duration.ofSeconds(10);

	/** How long a lease is reused, as a multiple of its time to live. */
	private static final int REUSED_TTLS = 3;

	private final StoreWriter writer;

	private final Leases leases;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final Duration timeToLive;

	private final int maxIdle;

	/** Guarded by itself. */
	private final Deque<Session> idle = new ArrayDeque<>();

	/**
	 * Creates an empty pool.
	 * @param writer writes to the store
	 * @param leases grants the leases
	 * @param watcher opens the watches
	 * @param scheduler the time and the threads of the client
	 * @param timeToLive the time to live of each lease, above 0
	 * @param maxIdle the maximum number of unused leases that are kept
	 */
	public SessionPool(StoreWriter writer, Leases leases, StoreWatcher watcher, ClientScheduler scheduler,
			Duration timeToLive, int maxIdle) {
		Checks.require(timeToLive.compareTo(Duration.ZERO) > 0, "timeToLive", timeToLive, "above 0");
		this.writer = writer.background();
		this.leases = leases.background();
		this.watcher = watcher.background();
		this.scheduler = scheduler;
		this.timeToLive = timeToLive;
		this.maxIdle = maxIdle;
	}

	/**
	 * Returns a lease without a key. Fails if a new lease is needed and the client is
	 * closed.
	 */
	public CompletableFuture<Session> take() {
		for (Session known = poll(); known != null; known = poll()) {
			if (known.isAlive()) {
				return CompletableFuture.completedFuture(known);
			}
		}
		Session session = new Session();
		try {
			return this.leases.keepAliveForLock(this.timeToLive, (lost) -> session.onLost())
				.thenApply(session::begin)
				.thenApply(this::retireLater);
		}
		catch (IllegalStateException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	/**
	 * Creates the ownership of a key that was written with the lease of a session.
	 * @param name what is held
	 * @param token the revision that created the key
	 * @param onEnd called when the ownership is lost, or is closed and the server has
	 * responded
	 */
	public OwnedKey own(Session session, String name, ByteString key, long token, Runnable onEnd) {
		return new OwnedKey(this.writer, this.watcher, this.scheduler, this, session, name, key, token, onEnd);
	}

	private Session retireLater(Session session) {
		if (this.maxIdle > 0) {
			this.scheduler.timer().schedule(() -> retire(session), this.timeToLive.multipliedBy(REUSED_TTLS));
		}
		return session;
	}

	private void retire(Session session) {
		boolean unused;
		synchronized (this.idle) {
			session.retire();
			unused = this.idle.remove(session);
		}
		if (unused) {
			session.end();
		}
	}

	private @Nullable Session poll() {
		synchronized (this.idle) {
			return this.idle.poll();
		}
	}

	/** Takes back a lease without an ownership, and revokes it if it may have a key. */
	public void release(Session session) {
		synchronized (this.idle) {
			if (this.idle.size() < this.maxIdle && session.isReusable()) {
				this.idle.push(session);
				return;
			}
		}
		session.end();
	}

	/**
	 * Revokes the unused leases when all holders were notified of their loss, or after
	 * the request timeout.
	 */
	public CompletableFuture<?> endIdleAfter(Stream<CompletableFuture<?>> notified) {
		return CompletableFuture.allOf(notified.toArray(CompletableFuture<?>[]::new))
			.completeOnTimeout(null, TimeUnit.NANOSECONDS.convert(this.scheduler.requestTimeout()),
					TimeUnit.NANOSECONDS)
			.thenRun(this::endIdle);
	}

	private void endIdle() {
		for (Session known = poll(); known != null; known = poll()) {
			known.end();
		}
	}

}
