package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.TimeUnit;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Ends the streams of a connection when their deadlines pass. There is one timer, set for
 * the earliest known deadline, so calls that have the same timeout rarely need a new
 * timer. Confined to the connection's event loop.
 */
final class Deadlines {

	/**
	 * The minimum timer delay is this time multiplied by the number of open streams. The
	 * timer visits all streams each time it fires. Without a minimum delay, it would fire
	 * for every request with a short timeout.
	 */
	private static final long STREAM_NANOS = 2_000;

	private final Http2Connection connection;

	private @Nullable Future<?> timer;

	private long timerNanos;

	Deadlines(Http2Connection connection) {
		this.connection = connection;
	}

	void add(long nanos) {
		if (this.timer == null || nanos - this.timerNanos < 0) {
			set(nanos);
		}
	}

	private void set(long nanos) {
		long now = System.nanoTime();
		long delay = Math.max(nanos - now, STREAM_NANOS * this.connection.streams().count());
		if (this.timer == null || delay < this.timerNanos - now) {
			close();
			this.timerNanos = now + delay;
			this.timer = this.connection.context().executor().schedule(this::pass, delay, TimeUnit.NANOSECONDS);
		}
	}

	private void pass() {
		this.timer = null;
		long now = System.nanoTime();
		for (Http2Stream stream : this.connection.streams().all()) {
			if (stream.deadlineNanos == 0 || stream.isOver()) {
				continue;
			}
			if (stream.deadlineNanos - now <= 0) {
				stream.fire(Http2Stream::onDeadline);
				if (!stream.isOver()) {
					this.connection.streams().reset(stream, Http2Error.CANCEL);
				}
			}
			else {
				add(stream.deadlineNanos);
			}
		}
	}

	void close() {
		if (this.timer != null) {
			this.timer.cancel(false);
			this.timer = null;
		}
	}

}
