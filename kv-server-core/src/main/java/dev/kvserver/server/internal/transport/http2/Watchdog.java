package dev.kvserver.server.internal.transport.http2;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.internal.support.metrics.LogLimit;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Closes a connection if the client does not send its settings, or does not respond to a
 * ping. Also resets a stalled stream if its memory is needed elsewhere; the connection's
 * other streams continue. Owns the timers of the connection, and cancels them when it is
 * closed. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class Watchdog {

	private static final Logger logger = LimitedLogger.getLogger(Watchdog.class);

	private static final LogLimit WARNINGS = new LogLimit(1, System::nanoTime);

	/**
	 * How long a request may stay incomplete while other requests are waiting for the
	 * memory that it holds.
	 */
	private static final int MAX_INCOMPLETE_SECONDS = 5;

	/** A client that reads fewer bytes per second counts as stalled. */
	private static final int MIN_PROGRESS_BYTES = 1024;

	/**
	 * Each second, a client must also read 1/64 of the bytes that are buffered for it.
	 * {@link #PROGRESS_BYTES_ENOUGH} bytes are always sufficient.
	 */
	private static final int MIN_PROGRESS_PART = 64;

	private static final int PROGRESS_BYTES_ENOUGH = 64 << 10;

	private final Http2Connection connection;

	private final Http2Limits limits;

	private @Nullable Future<?> handshake;

	private @Nullable Future<?> keepAlive;

	private @Nullable Future<?> progress;

	private @Nullable Future<?> turn;

	private @Nullable Future<?> end;

	private long receivedNanos;

	private boolean pinged;

	private volatile boolean behind;

	Watchdog(Http2Connection connection, Http2Limits limits) {
		this.connection = connection;
		this.limits = limits;
	}

	void begin() {
		this.receivedNanos = System.nanoTime();
		this.handshake = later(this::checkHandshake, this.limits.handshakeNanos());
		if (this.limits.keepAliveNanos() > 0) {
			this.keepAlive = later(this::checkKeepAlive, this.limits.keepAliveNanos());
		}
	}

	private Future<?> later(Runnable check, long nanos) {
		return this.connection.context().executor().schedule(check, nanos, TimeUnit.NANOSECONDS);
	}

	/** Schedules the next turn of the connection. */
	void resumeLater(Runnable resume, long nanos) {
		this.turn = later(resume, nanos);
	}

	/**
	 * Schedules the next step of the connection's shutdown, in place of the previous one.
	 */
	void endLater(Runnable step, long nanos) {
		cancel(this.end);
		this.end = later(step, nanos);
	}

	/** Called when data has arrived from the client. */
	void onReceived(long nowNanos) {
		this.receivedNanos = nowNanos;
		this.pinged = false;
	}

	private void checkHandshake() {
		if (!this.connection.hasSettings()) {
			this.connection.context().close();
		}
	}

	private void checkKeepAlive() {
		long silent = System.nanoTime() - this.receivedNanos;
		if (this.pinged) {
			logger.debug("Connection {} is closed: it does not respond to pings", this.connection.channel());
			this.connection.context().close();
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
	 * Starts to check that the client reads its responses and completes its requests.
	 */
	void watchProgress() {
		if (this.progress == null && !this.connection.isOver()) {
			long bodyBytes = this.connection.output().bodyBytes();
			this.progress = later(() -> checkProgress(bodyBytes), TimeUnit.SECONDS.toNanos(1));
		}
	}

	/** Whether a stream has stalled in the last second. Thread-safe. */
	boolean isBehind() {
		return this.behind;
	}

	private void checkProgress(long bodyBytes) {
		this.progress = null;
		Http2Output output = this.connection.output();
		if (this.connection.isOver()) {
			return;
		}
		Http2Stream[] streams = this.connection.streams().all();
		if (checkRequests(streams) || output.isWaiting()) {
			watchProgress();
		}
		List<Http2Stream> stalled = stalledStreams(streams, output.bodyBytes() - bodyBytes);
		this.behind = !stalled.isEmpty();
		stalled.sort(Comparator.comparingInt((stream) -> -stream.responseBytes));
		for (Http2Stream stream : stalled) {
			if (!stream.isOver() && this.connection.budget().givesUpAfter(stream.stalledSeconds)) {
				if (WARNINGS.admit() >= 0) {
					logger.warn(
							"A call of connection {} is ended: its response is hardly read, and others need the memory",
							this.connection.channel());
				}
				stream.evict();
			}
		}
	}

	/**
	 * Ends requests that stay incomplete while other requests are waiting for memory.
	 * @return whether any request holds reserved memory
	 */
	private static boolean checkRequests(Http2Stream[] streams) {
		boolean any = false;
		for (Http2Stream stream : streams) {
			MemoryBudget budget = stream.isOver() ? null : stream.reservedIn();
			if (budget != null) {
				any = true;
				boolean slow = ++stream.incompleteSeconds > MAX_INCOMPLETE_SECONDS || !stream.hasReceived;
				if (slow && budget.givesUpAfter(stream.incompleteSeconds)) {
					stream.evict();
				}
			}
			stream.hasReceived = false;
		}
		return any;
	}

	/**
	 * Returns the stalled streams. A stream does not count as stalled if it is merely
	 * waiting for its turn on a busy connection.
	 */
	private static List<Http2Stream> stalledStreams(Http2Stream[] streams, long sentBytes) {
		long responseBytes = 0;
		for (Http2Stream stream : streams) {
			responseBytes += stream.responseBytes;
		}
		boolean busy = sentBytes >= expected(responseBytes);
		List<Http2Stream> stalled = new ArrayList<>();
		for (Http2Stream stream : streams) {
			boolean slow = stream.firstPayload != null && stream.sentBytes < expected(stream.responseBytes)
					&& (stream.sendWindow <= 0 || !busy);
			stream.sentBytes = 0;
			stream.stalledSeconds = slow ? stream.stalledSeconds + 1 : 0;
			if (slow) {
				stalled.add(stream);
			}
		}
		return stalled;
	}

	private static long expected(long heldBytes) {
		return Math.max(MIN_PROGRESS_BYTES, Math.min(PROGRESS_BYTES_ENOUGH, heldBytes / MIN_PROGRESS_PART));
	}

	void close() {
		cancel(this.handshake);
		cancel(this.keepAlive);
		cancel(this.progress);
		cancel(this.turn);
		cancel(this.end);
	}

	static void cancel(@Nullable Future<?> check) {
		if (check != null) {
			check.cancel(false);
		}
	}

}
