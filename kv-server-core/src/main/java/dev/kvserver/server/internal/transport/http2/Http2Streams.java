package dev.kvserver.server.internal.transport.http2;

import com.google.common.primitives.Ints;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Manages the lifecycle of a connection's streams. Confined to the connection's event
 * loop.
 */
final class Http2Streams {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(Http2Streams.class));

	/**
	 * The stream limit for a client that has not acknowledged the settings yet. Until
	 * then, a client may assume that at least this many streams are allowed.
	 */
	private static final int MAX_UNACKNOWLEDGED = 100;

	/**
	 * The number of stream ids that are remembered after the server has reset the
	 * streams. Frames may still arrive for these streams.
	 */
	private static final int ABANDONED_KEPT = 32;

	/**
	 * The maximum number of streams that stay open because their response is complete but
	 * their request is not.
	 */
	private static final int MAX_RESPONDED = 100;

	/**
	 * The heap usage of a stream, including its interceptors and its service, but
	 * excluding the request's head.
	 */
	private static final int STREAM_BYTES = 1536;

	private final Http2Connection connection;

	private final Http2Requests requests;

	private final Http2Limits limits;

	private final StreamMap open = new StreamMap();

	private final RecentHeads heads = new RecentHeads();

	/** How many open streams have a complete response. */
	private int responded;

	private int lastId;

	/** The last stream that is accepted during a graceful shutdown. */
	private int lastIdAccepted = Integer.MAX_VALUE;

	/**
	 * The ids of the streams that the server has reset. Once there are too many to
	 * remember, any closed stream may be one of them.
	 */
	private int[] abandoned = {};

	Http2Streams(Http2Connection connection, Http2Requests requests, Http2Limits limits) {
		this.connection = connection;
		this.requests = requests;
		this.limits = limits;
	}

	/** The number of requests without a complete response. */
	int count() {
		return this.open.size() - this.responded;
	}

	/** The last stream that was accepted. */
	int lastId() {
		return Math.min(this.lastId, this.lastIdAccepted);
	}

	/** Accepts no further streams. */
	void stop() {
		this.lastIdAccepted = this.lastId;
	}

	/* Frames of the client. */

	/**
	 * Handles a complete header block, which starts a request or contains its trailers.
	 */
	void headers(int id, HeaderList fields, boolean end) {
		Http2Stream stream = this.open.get(id);
		if (stream != null) {
			trailers(stream, fields, end);
		}
		else if (id <= this.lastId) {
			if (!isAbandoned(id) && id <= this.lastIdAccepted) {
				throw new ConnectionError(Http2Error.STREAM_CLOSED, "headers for a closed stream");
			}
		}
		else if ((id & 1) == 0) {
			throw ConnectionError.protocol("stream id must be odd");
		}
		else {
			this.lastId = id;
			if (id <= this.lastIdAccepted) {
				begin(id, fields, end);
			}
			else {
				this.connection.guard().useless();
			}
		}
	}

	private void trailers(Http2Stream stream, HeaderList fields, boolean end) {
		if (stream.remoteEnded) {
			reset(stream, Http2Error.STREAM_CLOSED);
		}
		else if (!end || !fields.isTrailers() || fields.isTooLarge()) {
			reset(stream, Http2Error.PROTOCOL_ERROR);
		}
		else {
			end(stream);
		}
	}

	private void begin(int id, HeaderList fields, boolean end) {
		int max = this.limits.maxStreams();
		boolean tooMany = (max > 0 && count() >= max)
				|| (!this.connection.isAcknowledged() && count() >= MAX_UNACKNOWLEDGED);
		if (tooMany) {
			refuse(id, Http2Error.REFUSED_STREAM, end);
			return;
		}
		if (fields.isTooLarge()) {
			refuseTooLarge(id, end);
			return;
		}
		Http2Head head = this.heads.of(fields);
		if (head == null || (end && head.contentLength() > 0)) {
			refuse(id, Http2Error.PROTOCOL_ERROR, end);
			return;
		}

		Http2Stream stream = open(id, head, fields.perRequest());
		if (stream == null) {

			refuse(id, Http2Error.INTERNAL_ERROR, end);
			return;
		}
		stream.account().open();
		stream.account().keep(STREAM_BYTES + head.heapBytes());
		stream.sendWindow = this.connection.output().streamWindow();
		stream.receiveWindow = Frames.FIRST_WINDOW;
		stream.missingBytes = head.contentLength();
		stream.remoteEnded = end;
		this.connection.guard().useful();
		this.open.add(stream);
		stream.fire(Http2Stream::onOpen);
		if (end) {
			end(stream);
		}
	}

	private @Nullable Http2Stream open(int id, Http2Head head, @Nullable String perRequest) {
		try {
			return this.requests.open(this.connection, id, head, perRequest);
		}
		catch (Throwable ex) {
			FAILURES.report("A request could not be processed", ex);
			return null;
		}
	}

	private void refuse(int id, Http2Error error, boolean end) {
		this.connection.output().frame(Http2FrameTypes.RST_STREAM, id, (int) error.code());
		if (!end) {
			abandon(id);
		}
		if (isCausedByClient(error)) {
			this.connection.guard().reset();
		}
	}

	private void refuseTooLarge(int id, boolean end) {
		this.connection.output().beginHeaders().status(431);
		this.connection.output().headers(id, true);
		if (!end) {
			refuse(id, Http2Error.NO_ERROR, false);
		}
	}

	/**
	 * Handles a part of a body.
	 * @param in the buffer
	 * @param from the index of the first byte
	 * @param to the end index, exclusive
	 * @param frameBytes the size for flow control, which includes padding
	 */
	void data(int id, byte[] in, int from, int to, int frameBytes, boolean end) {
		this.connection.window().receive(frameBytes);
		Http2Stream stream = this.open.get(id);
		if (stream == null || stream.remoteEnded) {
			unexpected(id, stream);
			return;
		}
		if (stream.missingBytes >= 0) {
			stream.missingBytes -= to - from;
			if (stream.missingBytes < 0 || (end && stream.missingBytes > 0)) {
				reset(stream, Http2Error.PROTOCOL_ERROR);
				return;
			}
		}
		if (stream.isOver()) {
			dataAfterResponse(stream, frameBytes, end);
			return;
		}
		stream.receiveWindow -= frameBytes;
		if (stream.receiveWindow < 0) {
			reset(stream, Http2Error.FLOW_CONTROL_ERROR);
			return;
		}
		if (from < to) {
			this.connection.guard().useful();
			stream.hasReceived = true;
			stream.account().touch(this.connection.readNanos());
			stream.receive(in, from, to - from);
		}
		else if (!end) {
			this.connection.guard().useless();
		}
		if (end) {
			end(stream);
		}
		else {
			returnWindow(stream);
		}
	}

	/**
	 * Discards data that arrives after the response is complete. Resets the stream if the
	 * client keeps sending.
	 */
	private void dataAfterResponse(Http2Stream stream, int frameBytes, boolean end) {
		stream.uselessBytes += frameBytes;
		if (end) {
			forget(stream);
		}
		else if (stream.uselessBytes > Frames.FIRST_WINDOW / 2) {
			reset(stream, Http2Error.NO_ERROR);
		}
	}

	void returnWindow(Http2Stream stream) {
		int more = this.connection.window().streamUpdate(stream.receiveWindow);
		if (more > 0 && !stream.remoteEnded && !stream.isOver() && stream.isReading()) {
			this.connection.output().frame(Http2FrameTypes.WINDOW_UPDATE, stream.id(), more);
			stream.receiveWindow += more;
		}
	}

	/**
	 * Handles data for a stream that is not open for input. Late frames are allowed if
	 * the server has reset the stream, but not if it was closed in another way.
	 */
	private void unexpected(int id, @Nullable Http2Stream stream) {
		if (stream != null) {
			reset(stream, Http2Error.STREAM_CLOSED);
		}
		else if (id > this.lastId) {
			throw ConnectionError.protocol("data for an idle stream");
		}
		else {
			this.connection.guard().useless();
			if (!isAbandoned(id) && id <= this.lastIdAccepted) {
				this.connection.output().frame(Http2FrameTypes.RST_STREAM, id, (int) Http2Error.STREAM_CLOSED.code());
			}
		}
	}

	private void end(Http2Stream stream) {
		stream.remoteEnded = true;
		if (stream.isOver()) {
			forget(stream);
		}
		else {
			stream.fire(Http2Stream::onEnd);
		}
	}

	/** Removes a stream that has a complete response and receives no more frames. */
	private void forget(Http2Stream stream) {
		if (this.open.remove(stream)) {
			this.responded--;
			stream.account().close();
		}
	}

	/** Handles a reset by the client. */
	void resetByClient(int id) {
		if (id > this.lastId) {
			throw ConnectionError.protocol("reset of an idle stream");
		}
		Http2Stream stream = this.open.get(id);
		if (stream == null) {
			this.connection.guard().useless();
			return;
		}
		if (stream.isOver()) {
			forget(stream);
			return;
		}
		stream.remoteEnded = true;
		remove(stream);
		// Reset the ping count: Go proxies send a PING along with a RST_STREAM.
		this.connection.pings().clear();
		// Clients normally end a watch or a keep-alive by resetting it after a response,
		// so that reset is not counted.
		if (!stream.hasSent) {
			this.connection.guard().reset();
		}
	}

	void addWindow(int id, int bytes) {
		Http2Stream stream = this.open.get(id);
		if (stream == null) {
			if (id > this.lastId) {
				throw ConnectionError.protocol("WINDOW_UPDATE for an idle stream");
			}
			this.connection.guard().useless();
		}
		else if (bytes == 0) {
			reset(stream, Http2Error.PROTOCOL_ERROR);
		}
		else if (!this.connection.output().addWindow(stream, bytes)) {
			reset(stream, Http2Error.FLOW_CONTROL_ERROR);
		}
	}

	void setWindow(int bytes) {
		if (bytes != this.connection.output().streamWindow()) {
			this.connection.guard().changeWindows(this.open.size());
			this.connection.output().setStreamWindow(bytes, this.open.all());
		}
	}

	/* The end of streams. */

	/** Ends a response as soon as its body was sent. */
	void finish(Http2Stream stream) {
		if (stream.isOver()) {
			return;
		}
		if (stream.firstPayload != null) {
			stream.finishing = true;
			return;
		}
		Http2Output output = this.connection.output();
		HpackEncoder fields = output.beginHeaders();
		stream.writeTrailers(fields);
		if (fields.length() > 0) {
			output.headers(stream.id(), true);
		}
		else {
			output.endBody(stream);
		}
		close(stream);
		if (stream.remoteEnded) {
			stream.account().close();
		}
		else {
			endRequest(stream);
		}
		stream.fire(Http2Stream::onFinished);
		this.connection.onStreamEnd();
	}

	/**
	 * Handles a stream whose response is complete while its request is not. The rest of
	 * the request may be in flight, so the server waits for it. The server does not wait
	 * if a client error has ended the stream.
	 */
	private void endRequest(Http2Stream stream) {
		if (stream.isClientFault()) {
			this.connection.guard().reset();
		}
		if (stream.isClientFault() || this.responded >= MAX_RESPONDED) {
			this.connection.output().frame(Http2FrameTypes.RST_STREAM, stream.id(), (int) Http2Error.NO_ERROR.code());
			abandon(stream.id());
			stream.account().close();
		}
		else {
			this.open.add(stream);
			this.responded++;
		}
	}

	/** Ends a stream before request and response are complete. */
	void reset(Http2Stream stream, Http2Error error) {
		this.connection.output().frame(Http2FrameTypes.RST_STREAM, stream.id(), (int) error.code());
		if (!stream.remoteEnded) {
			abandon(stream.id());
		}
		remove(stream);
		if (isCausedByClient(error)) {
			this.connection.guard().reset();
		}
	}

	private static boolean isCausedByClient(Http2Error error) {
		return error != Http2Error.CANCEL && error != Http2Error.NO_ERROR && error != Http2Error.INTERNAL_ERROR;
	}

	/**
	 * Ends a stream because its memory is needed elsewhere. The reset uses
	 * INTERNAL_ERROR, because etcd's clients retry a call after that code. After any
	 * other code, they give up a watch.
	 */
	void evict(Http2Stream stream) {
		this.connection.guard().evicted();
		if (!stream.isOver() && stream.firstPayload == null) {
			stream.fire(Http2Stream::onEvicted);
		}
		if (this.open.get(stream.id()) == stream) {
			reset(stream, stream.isOver() ? Http2Error.NO_ERROR : Http2Error.INTERNAL_ERROR);
		}
	}

	/**
	 * The memory used by the stream map and the cached heads, excluding the streams
	 * themselves.
	 */
	int heapBytes() {
		return this.open.heapBytes() + this.heads.heapBytes();
	}

	/** Removes a stream, and cancels it unless its response is complete. */
	private void remove(Http2Stream stream) {
		if (stream.isOver()) {
			forget(stream);
			return;
		}
		close(stream);
		stream.account().close();
		stream.fire(Http2Stream::onCancelled);
		this.connection.onStreamEnd();
	}

	private void close(Http2Stream stream) {
		stream.setOver();
		this.connection.output().discard(stream);
		this.open.remove(stream);
		stream.releaseHeld();

	}

	/** Cancels all streams when the connection ends. */
	void cancelAll() {
		for (Http2Stream stream : this.open.all()) {
			remove(stream);
		}
	}

	Http2Stream[] all() {
		return this.open.all();
	}

	private void abandon(int id) {
		if (this.abandoned.length <= ABANDONED_KEPT) {
			this.abandoned = Ints.concat(this.abandoned, new int[] { id });
		}
	}

	private boolean isAbandoned(int id) {
		return this.abandoned.length > ABANDONED_KEPT || Ints.contains(this.abandoned, id);
	}

}
