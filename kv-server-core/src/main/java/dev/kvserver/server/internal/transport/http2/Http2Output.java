package dev.kvserver.server.internal.transport.http2;

import java.util.Arrays;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.jspecify.annotations.Nullable;

/**
 * The output of a connection. Frames are written into one buffer, which is passed to the
 * socket at the end of the connection's turn.
 * <p>
 * Bodies are only encoded when the client's flow-control windows and the socket have room
 * for them. Streams with more data wait in a queue, and take turns. Payloads never share
 * a frame, since some gRPC clients read only one message from each DATA frame. Confined
 * to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class Http2Output {

	/**
	 * The connection stops reading when its pending output exceeds this size. The limit
	 * is larger than the total size of the acknowledgements that a client can trigger in
	 * one turn.
	 */
	private static final int CONGESTED_BYTES = 256 << 10;

	/** The overhead of a payload object. It can be larger than a small message. */
	private static final int PAYLOAD_BYTES = 128;

	private final ChannelHandlerContext context;

	private final Http2Worker worker;

	private final Http2Connection connection;

	private final HpackEncoder fields = new HpackEncoder();

	private byte @Nullable [] chunk;

	private int length;

	/** The client's flow-control window for the connection. */
	private int window = Frames.FIRST_WINDOW;

	/** The initial window of streams. */
	private int streamWindow = Frames.FIRST_WINDOW;

	/* The queue of streams that have data and room in their own windows. */

	private @Nullable Http2Stream first;

	private @Nullable Http2Stream last;

	/** The number of streams with data that was not sent yet. */
	private int waitingStreams;

	/** The total body bytes sent, which shows whether the client is reading. */
	private long bodyBytes;

	/** The size of the socket's queue when it was last checked. */
	private int pendingBytes;

	private boolean pendingIsWatched;

	private boolean pumping;

	private boolean closed;

	Http2Output(Http2Connection connection, ChannelHandlerContext context, Http2Worker worker) {
		this.connection = connection;
		this.context = context;
		this.worker = worker;
	}

	HpackEncoder fields() {
		return this.fields;
	}

	long bodyBytes() {
		return this.bodyBytes;
	}

	/** Whether any stream has body data that is waiting to be sent. */
	boolean isWaiting() {
		return this.waitingStreams > 0;
	}

	/**
	 * The memory used by the header encoder and by the output that the socket has not
	 * written yet.
	 */
	int heapBytes() {
		return this.fields.block().length + this.pendingBytes;
	}

	/** Whether so much output is pending that no more input should be read. */
	boolean isCongested() {
		return this.pendingBytes > CONGESTED_BYTES && !isWritable();
	}

	private boolean isWritable() {
		return this.context.channel().isWritable();
	}

	int streamWindow() {
		return this.streamWindow;
	}

	/* Frames. */

	/** Starts a frame; returns the index of its payload in {@link #buffer()}. */
	int frame(int type, int flags, int id, int payloadBytes) {
		int bytes = Frames.HEAD_BYTES + payloadBytes;
		byte[] target = this.chunk;
		if (target == null) {
			target = this.worker.takeChunk();
			this.chunk = target;
			this.connection.hasWritten();
		}
		else if (this.length + bytes > target.length) {
			overflow(target);
		}
		int at = this.length;
		target[at] = (byte) (payloadBytes >>> 16);
		target[at + 1] = (byte) (payloadBytes >>> 8);
		target[at + 2] = (byte) payloadBytes;
		target[at + 3] = (byte) type;
		target[at + 4] = (byte) flags;
		Frames.writeInt(target, at + 5, id);
		this.length = at + bytes;
		return at + Frames.HEAD_BYTES;
	}

	/** The buffer to write to after {@link #frame} or {@link #beginData}. */
	@SuppressWarnings("NullAway") // set by these methods
	byte[] buffer() {
		return this.chunk;
	}

	/** Writes a frame with an integer as its payload. */
	void frame(int type, int id, int value) {
		int at = frame(type, 0, id, Integer.BYTES);
		Frames.writeInt(buffer(), at, value);
	}

	HpackEncoder beginHeaders() {
		this.fields.begin();
		return this.fields;
	}

	/** Sends the fields that were added since {@link #beginHeaders()}. */
	void headers(int id, boolean end) {
		this.connection.pings().clear();
		int type = Http2FrameTypes.HEADERS;
		int flags = end ? Http2Flags.END_STREAM : 0;
		int total = this.fields.length();
		int from = 0;
		do {
			int bytes = Math.min(total - from, Frames.MAX_PAYLOAD_BYTES);
			boolean complete = from + bytes == total;
			int at = frame(type, complete ? flags | Http2Flags.END_HEADERS : flags, id, bytes);
			System.arraycopy(this.fields.block(), from, buffer(), at, bytes);
			from += bytes;
			type = Http2FrameTypes.CONTINUATION;
			flags = 0;
		}
		while (from < total);
		this.fields.sent();
	}

	/* Bodies. */

	int beginData(Http2Stream stream, int bytes) {
		boolean room = this.first == null && stream.firstPayload == null && bytes <= this.window
				&& bytes <= stream.sendWindow && bytes <= Frames.MAX_PAYLOAD_BYTES && isWritable();
		return room ? data(stream, bytes) : -1;
	}

	private int data(Http2Stream stream, int bytes) {
		int at = frame(Http2FrameTypes.DATA, 0, stream.id(), bytes);
		this.window -= bytes;
		stream.sendWindow -= bytes;
		this.bodyBytes += bytes;
		stream.hasSent = true;
		stream.sentBytes = (int) Math.min(Integer.MAX_VALUE, (long) stream.sentBytes + bytes);
		stream.account().touch(this.connection.readNanos());
		this.connection.pings().clear();
		return at;
	}

	void endBody(Http2Stream stream) {
		frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream.id(), 0);
	}

	void send(Http2Stream stream, Payload payload) {
		if (stream.isOver()) {
			return;
		}
		payload.heldBytes = (int) Math.min(Integer.MAX_VALUE, (long) PAYLOAD_BYTES + payload.heapBytes());
		stream.holdResponse(payload.heldBytes);
		this.connection.watchdog().watchProgress();
		if (stream.lastPayload == null) {
			stream.firstPayload = payload;
			this.waitingStreams++;
		}
		else {
			stream.lastPayload.next = payload;
		}
		stream.lastPayload = payload;
		queue(stream);
		pump();
	}

	/** Adds a stream to the queue if it has data and room in its window. */
	private void queue(Http2Stream stream) {
		if (stream.queued || stream.firstPayload == null || stream.sendWindow <= 0) {
			return;
		}
		stream.queued = true;
		stream.previousQueued = this.last;
		if (this.last == null) {
			this.first = stream;
		}
		else {
			this.last.nextQueued = stream;
		}
		this.last = stream;
	}

	private void unqueue(Http2Stream stream) {
		if (stream.previousQueued != null) {
			stream.previousQueued.nextQueued = stream.nextQueued;
		}
		else {
			this.first = stream.nextQueued;
		}
		if (stream.nextQueued != null) {
			stream.nextQueued.previousQueued = stream.previousQueued;
		}
		else {
			this.last = stream.previousQueued;
		}
		stream.previousQueued = null;
		stream.nextQueued = null;
		stream.queued = false;
	}

	/**
	 * Sends as much data as the windows and the socket allow. The streams take turns.
	 */
	void pump() {
		if (this.pumping) {
			return;
		}
		this.pumping = true;
		while (this.first != null && this.window > 0 && isWritable()) {
			Http2Stream stream = this.first;
			unqueue(stream);
			// A SETTINGS frame may have shrunk the window after the stream was queued.
			if (stream.firstPayload != null && stream.sendWindow > 0) {
				sendNext(stream);
			}
		}
		this.pumping = false;
	}

	private void sendNext(Http2Stream stream) {
		try {
			int bytes = sendTurn(stream);
			queue(stream);
			stream.onSent(bytes);
			if (stream.firstPayload == null && stream.finishing) {
				this.connection.streams().finish(stream);
			}
		}
		catch (Throwable ex) {
			stream.failWith(ex);
		}
	}

	/**
	 * Sends as many bytes as one full frame has. With only one frame per turn, a stream
	 * of small messages would fall behind a stream of large ones.
	 */
	private int sendTurn(Http2Stream stream) {
		int max = Math.min(Frames.MAX_PAYLOAD_BYTES, Math.min(this.window, stream.sendWindow));
		int sent = 0;
		int released = 0;
		Payload payload = stream.firstPayload;
		while (payload != null && sent < max) {
			int bytes = Math.min(max - sent, payload.maxFrameBytes());
			sendFrame(stream, payload, bytes);
			sent += bytes;
			if (payload.remaining() == 0) {
				released += payload.heldBytes;
				payload = payload.next;
			}
		}
		stream.firstPayload = payload;
		if (payload == null) {
			stream.lastPayload = null;
			this.waitingStreams--;
		}
		stream.holdResponse(-released);
		return sent;
	}

	private void sendFrame(Http2Stream stream, Payload payload, int bytes) {
		int at = data(stream, bytes);
		try {
			payload.write(buffer(), at, bytes);
		}
		catch (Throwable ex) {
			// Clear the frame, since the buffer may still contain other clients' data.
			Arrays.fill(buffer(), at, at + bytes, (byte) 0);
			throw ex;
		}
	}

	/** Discards a stream's unsent data. */
	void discard(Http2Stream stream) {
		if (stream.queued) {
			unqueue(stream);
		}
		if (stream.firstPayload != null) {
			stream.firstPayload = null;
			stream.lastPayload = null;
			this.waitingStreams--;
		}
	}

	/* Flow control. */

	/** Handles a window update for the connection. */
	void addWindow(int bytes) {
		if (this.window + (long) bytes > Integer.MAX_VALUE) {
			throw new ConnectionError(Http2Error.FLOW_CONTROL_ERROR, "flow-control window too large");
		}
		this.window += bytes;
		pump();
	}

	/** Handles a window update for a stream; returns whether the new window is valid. */
	boolean addWindow(Http2Stream stream, int bytes) {
		long sum = stream.sendWindow + (long) bytes;
		if (sum > Integer.MAX_VALUE) {
			return false;
		}
		stream.sendWindow = (int) sum;
		queue(stream);
		pump();
		return true;
	}

	/**
	 * Changes the initial stream window, and adjusts the windows of open streams. Data
	 * that fits into the new windows is sent at the end of the turn, after the settings
	 * have been acknowledged.
	 */
	void setStreamWindow(int bytes, Http2Stream[] open) {
		int more = bytes - this.streamWindow;
		this.streamWindow = bytes;
		for (Http2Stream stream : open) {
			if (stream.sendWindow + (long) more > Integer.MAX_VALUE) {
				throw new ConnectionError(Http2Error.FLOW_CONTROL_ERROR, "flow-control window of a stream too large");
			}
			stream.sendWindow += more;
			queue(stream);
		}
	}

	/* The socket. */

	/** Called when the socket is writable again. */
	void onWritable() {
		if (!this.pumping) {
			flush();
		}
	}

	/** Writes as much output to the socket as can be sent now. */
	void flush() {
		pump();
		byte[] written = this.chunk;
		if (written != null && !this.closed) {
			write(written);
			this.chunk = null;
			this.worker.returnChunk(written);
			this.context.flush();
			watchPending();
		}
	}

	/**
	 * Writes a full buffer to the socket and flushes it. The flush is needed because a
	 * TLS socket only counts flushed data as pending. No other frames may be written
	 * during this flush.
	 */
	private void overflow(byte[] written) {
		if (this.closed) {
			this.length = 0;
			return;
		}
		boolean before = this.pumping;
		this.pumping = true;
		try {
			write(written);
			this.context.flush();
		}
		finally {
			this.pumping = before;
		}
	}

	/** Discards all further output. */
	void close() {
		this.closed = true;
		while (this.first != null) {
			unqueue(this.first);
		}
		if (this.chunk != null) {
			this.worker.returnChunk(this.chunk);
			this.chunk = null;
		}
	}

	private void write(byte[] written) {
		ByteBuf bytes = this.context.alloc().heapBuffer(this.length);
		bytes.writeBytes(written, 0, this.length);
		this.length = 0;
		this.context.write(bytes, this.context.voidPromise());
	}

	/**
	 * Counts the socket's pending output, and checks again until all of it is written.
	 */
	private void watchPending() {
		var queue = this.context.channel().unsafe().outboundBuffer();
		int pending = (queue != null) ? (int) Math.min(Integer.MAX_VALUE, queue.totalPendingWriteBytes()) : 0;
		this.pendingBytes = pending;
		this.connection.count();
		if (pending > 0 && !this.pendingIsWatched) {
			this.pendingIsWatched = true;
			this.context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener((written) -> watchPendingLater());
		}
	}

	/**
	 * Checks again in a later task, since Netty completes a write before it updates the
	 * size of its queue.
	 */
	private void watchPendingLater() {
		if (!this.closed) {
			this.context.executor().execute(() -> {
				this.pendingIsWatched = false;
				watchPending();
			});
		}
	}

}
