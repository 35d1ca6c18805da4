package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Closes a connection if the client does not send its settings, does not respond to a
 * ping, or does not read its responses while others need the memory. Confined to the
 * connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class Watchdog {

	private static final Logger logger = LimitedLogger.getLogger(Watchdog.class);

	/** How long a client may read nothing while others wait for its memory. */
	private static final int STALLED_SECONDS_MAX = 5;

	/** Less progress in a second counts as none. */
	private static final int PROGRESS_BYTES_MIN = 1024;

	/**
	 * The same as a fraction of the memory that is used for the client, up to a limit.
	 */
	private static final int PROGRESS_PART_MIN = 64;

	private static final int PROGRESS_BYTES_ENOUGH = 64 << 10;

	private final Http2Connection connection;

	private final Http2Limits limits;

	private @Nullable ChannelHandlerContext context;

	private @Nullable Future<?> handshake;

	private @Nullable Future<?> keepAlive;

	private @Nullable Future<?> progress;

	private long receivedNanos;

	private boolean pinged;

	Watchdog(Http2Connection connection, Http2Limits limits) {
		this.connection = connection;
		this.limits = limits;
	}

	void begin(ChannelHandlerContext began) {
		this.context = began;
		this.receivedNanos = System.nanoTime();
		this.handshake = later(this::checkHandshake, this.limits.handshakeNanos());
		if (this.limits.keepAliveNanos() > 0) {
			this.keepAlive = later(this::checkKeepAlive, this.limits.keepAliveNanos());
		}
	}

	@SuppressWarnings("NullAway") // set by begin()
	private ChannelHandlerContext context() {
		return this.context;
	}

	private Future<?> later(Runnable check, long nanos) {
		return context().executor().schedule(check, nanos, TimeUnit.NANOSECONDS);
	}

	/** Called when data has arrived from the client. */
	void onReceived(long nowNanos) {
		this.receivedNanos = nowNanos;
		this.pinged = false;
	}

	private void checkHandshake() {
		if (!this.connection.hasSettings()) {
			context().close();
		}
	}

	private void checkKeepAlive() {
		long silent = System.nanoTime() - this.receivedNanos;
		if (this.pinged) {
			logger.debug("Connection {} is closed: it does not respond to pings", context().channel());
			context().close();
		}
		else if (silent < this.limits.keepAliveNanos()) {
			this.keepAlive = later(this::checkKeepAlive, this.limits.keepAliveNanos() - silent);
		}
		else {
			this.pinged = true;
			this.connection.writePing(0);
			this.keepAlive = later(this::checkKeepAlive, this.limits.keepAliveTimeoutNanos());
		}
	}

	/**
	 * Starts to check that the client reads its responses, since they use much memory.
	 */
	void watchProgress() {
		if (this.progress == null && !this.connection.isOver()) {
			checkProgressLater(this.connection.output().bodyBytes(), 0);
		}
	}

	private void checkProgressLater(long bodyBytes, int stalledSeconds) {
		this.progress = later(() -> checkProgress(bodyBytes, stalledSeconds), TimeUnit.SECONDS.toNanos(1));
	}

	private void checkProgress(long bodyBytes, int stalledSeconds) {
		this.progress = null;
		if (this.connection.isOver() || !this.connection.memory().isCounted()) {
			return;
		}
		long now = this.connection.output().bodyBytes();
		long expected = Math.max(PROGRESS_BYTES_MIN,
				Math.min(PROGRESS_BYTES_ENOUGH, this.connection.memory().held() / PROGRESS_PART_MIN));
		boolean stalled = this.connection.output().isWaiting() && now - bodyBytes < expected;
		if (stalled && stalledSeconds >= STALLED_SECONDS_MAX && this.connection.memory().hasWaiters()) {
			logger.warn("Connection {} is closed: it hardly reads its responses, and others need the memory",
					context().channel());
			context().close();
			return;
		}
		checkProgressLater(now, stalled ? stalledSeconds + 1 : 0);
		this.connection.streams().refuseIncomplete(STALLED_SECONDS_MAX);
	}

	void close() {
		cancel(this.handshake);
		cancel(this.keepAlive);
		cancel(this.progress);
	}

	private static void cancel(@Nullable Future<?> check) {
		if (check != null) {
			check.cancel(false);
		}
	}

}
