package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Shuts a connection down gracefully when it has reached its maximum age, or has had no
 * stream for its maximum idle time, as gRPC's proposal A9 describes. Pings do not keep a
 * connection from being idle. Confined to the connection's event loop.
 */
final class ConnectionLifetime {

	/** The age varies by this part, so that clients do not all reconnect together. */
	private static final double AGE_JITTER = 0.1;

	private final Http2Connection connection;

	private final Http2Limits limits;

	/** Waits for the maximum age, and then for the end of the grace period. */
	private @Nullable Future<?> ageTimer;

	private @Nullable Future<?> idleTimer;

	private long lastStreamEndNanos;

	private boolean aged;

	ConnectionLifetime(Http2Connection connection, Http2Limits limits) {
		this.connection = connection;
		this.limits = limits;
	}

	void begin() {
		if (this.limits.maxAgeNanos() > 0) {
			double factor = ThreadLocalRandom.current().nextDouble(1 - AGE_JITTER, 1 + AGE_JITTER);
			this.ageTimer = later(this::retire, (long) (factor * this.limits.maxAgeNanos()));
		}
		if (this.limits.maxIdleNanos() > 0) {
			this.lastStreamEndNanos = System.nanoTime();
			this.idleTimer = later(this::checkIdle, this.limits.maxIdleNanos());
		}
	}

	private Future<?> later(Runnable step, long nanos) {
		return this.connection.context().executor().schedule(step, nanos, TimeUnit.NANOSECONDS);
	}

	private void retire() {
		this.aged = true;
		if (this.connection.isStopped()) {
			onStopped();
		}
		else {
			this.connection.drain("max_age");
		}
	}

	/** Called when the connection accepts no further requests. */
	void onStopped() {
		if (this.aged) {
			this.ageTimer = later(this.connection::endGracePeriod, this.limits.graceNanos());
		}
	}

	void onStreamEnd() {
		if (this.idleTimer != null) {
			this.lastStreamEndNanos = System.nanoTime();
		}
	}

	private void checkIdle() {
		long idleNanos = (this.connection.streams().count() > 0) ? 0 : System.nanoTime() - this.lastStreamEndNanos;
		if (idleNanos < this.limits.maxIdleNanos()) {
			this.idleTimer = later(this::checkIdle, this.limits.maxIdleNanos() - idleNanos);
		}
		else {
			this.connection.drain("max_idle");
		}
	}

	void close() {
		Watchdog.cancel(this.ageTimer);
		Watchdog.cancel(this.idleTimer);
	}

}
