package dev.kvserver.server.internal.transport.http2;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.internal.transport.http.HttpConnection;
import dev.kvserver.server.internal.transport.http.LingeringClose;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An HTTP/2 connection. All its state is confined to its event loop. The connection
 * processes its input in turns, and sends the resulting output at the end of each turn.
 * <p>
 * A turn takes at most half a millisecond. Then the other connections of the event loop
 * are served, and the rest of the input is processed in a later turn. Nothing more is
 * read until then. If a login is required, an unauthenticated connection has to pause
 * after a turn that took too long.
 * <p>
 * For a graceful shutdown, the server first sends a GOAWAY that still allows all streams,
 * and a PING. Requests that the client has sent before it received the GOAWAY arrive
 * before the response to the PING. After that, no more requests are accepted.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
public final class Http2Connection extends ChannelInboundHandlerAdapter {

	private static final Logger logger = LimitedLogger.getLogger(Http2Connection.class);

	private static final long TURN_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

	/**
	 * The duration above which a turn counts as too long. A turn can overrun because it
	 * cannot end in the middle of a message, and decompressing a message may take a long
	 * time.
	 */
	private static final long LONG_TURN_NANOS = 4 * TURN_NANOS;

	/**
	 * The limit for unprocessed input. It can only be exceeded after the client has shut
	 * down its output, because epoll then reads everything that the socket has buffered.
	 * Without the limit, each of these reads would copy the growing input again.
	 */
	private static final int MAX_REST_BYTES = 512 << 10;

	private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private static final byte[] NONE = {};

	/** The payload of the PING that follows the first GOAWAY. */
	private static final long DRAIN_PING = 0x6b762d647261696eL;

	private final Http2Worker worker;

	private final MemoryAccount account;

	/** The memory that was last counted for the connection itself. */
	private long keptBytes;

	private final Http2Limits limits;

	private final FrameReader reader;

	private final Http2Streams streams;

	private final OutboundMemory memory;

	private final ReceiveWindow window;

	private final PingPolicy pings;

	private final FloodGuard guard;

	/** Whether this connection is in the worker's list of connections to flush. */
	boolean isUnsent;

	@Nullable Http2Connection nextUnsent;

	private @Nullable ChannelHandlerContext context;

	private @Nullable Http2Output output;

	private final Deadlines deadlines = new Deadlines(this);

	private final Watchdog watchdog;

	private final ConnectionLifetime lifetime;

	/** Input that was read and not processed yet. */
	private byte[] rest = NONE;

	private long turnNanos;

	private boolean inTurn;

	private boolean suspended;

	private boolean congested;

	private boolean acknowledged;

	private boolean draining;

	/** The text of both GOAWAY frames of a graceful shutdown. */
	private String drainReason = "";

	private boolean stopped;

	private boolean over;

	/**
	 * Creates a connection.
	 * @param worker shared by the connections of the event loop
	 * @param limits the limits
	 * @param requests handles the requests
	 * @param account counts the memory that the connection retains
	 */
	public Http2Connection(Http2Worker worker, Http2Limits limits, Http2Requests requests, MemoryAccount account) {
		this.account = account;
		this.worker = worker;
		this.limits = limits;
		this.reader = new FrameReader(this, limits.maxHeaderBytes());
		this.streams = new Http2Streams(this, requests, limits);
		this.memory = new OutboundMemory(limits.memory().budget());
		this.window = new ReceiveWindow(this, limits.windowBytes());
		this.pings = new PingPolicy(limits);
		this.guard = new FloodGuard(this, limits);
		this.watchdog = new Watchdog(this, limits);
		this.lifetime = new ConnectionLifetime(this, limits);
	}

	Http2Worker worker() {
		return this.worker;
	}

	MemoryAccount account() {
		return this.account;
	}

	Http2Streams streams() {
		return this.streams;
	}

	OutboundMemory memory() {
		return this.memory;
	}

	ReceiveWindow window() {
		return this.window;
	}

	Watchdog watchdog() {
		return this.watchdog;
	}

	PingPolicy pings() {
		return this.pings;
	}

	FloodGuard guard() {
		return this.guard;
	}

	@SuppressWarnings("NullAway") // set when the handler is added
	Http2Output output() {
		return this.output;
	}

	Deadlines deadlines() {
		return this.deadlines;
	}

	@SuppressWarnings("NullAway") // as above
	ChannelHandlerContext context() {
		return this.context;
	}

	/**
	 * The channel of the connection. Thread-safe, but only available after the first
	 * request.
	 */
	public Channel channel() {
		return context().channel();
	}

	/** The response budget, which all connections share. Thread-safe. */
	public MemoryBudget budget() {
		return this.limits.memory().budget();
	}

	/** The memory that all connections share. Thread-safe. */
	public Http2Memory shared() {
		return this.limits.memory();
	}

	/**
	 * Whether the client has read a response too slowly in the last second. Thread-safe.
	 */
	public boolean isBehind() {
		return this.watchdog.isBehind();
	}

	/**
	 * Updates the memory account with the size of the connection's buffers and tables,
	 * since a client can cause them to grow.
	 */
	void count() {
		long bytes = this.memory.uncountedBytes() + this.rest.length + this.reader.heapBytes()
				+ this.streams.heapBytes() + output().heapBytes();
		this.account.keep(bytes - this.keptBytes);
		this.keptBytes = bytes;
	}

	/**
	 * Returns the time at which the current input was read.
	 * @return the value of {@code System.nanoTime()}
	 */
	public long readNanos() {
		return this.turnNanos;
	}

	/* Setup. */

	@Override
	public void handlerAdded(ChannelHandlerContext added) {
		this.context = added;
		this.output = new Http2Output(this, added, this.worker);
		writeSettings();
		this.watchdog.begin();
		this.lifetime.begin();

	}

	private void writeSettings() {
		int count = (this.limits.maxStreams() > 0) ? 3 : 2;
		int at = output().frame(Http2FrameTypes.SETTINGS, 0, 0, 6 * count);
		writeSetting(at, 4, Frames.FIRST_WINDOW);
		writeSetting(at + 6, 6, this.limits.maxHeaderBytes());
		if (count == 3) {
			writeSetting(at + 12, 3, this.limits.maxStreams());
		}
	}

	/** Changes the initial flow-control window of streams. */
	void writeStreamWindow(int bytes) {
		writeSetting(output().frame(Http2FrameTypes.SETTINGS, 0, 0, 6), 4, bytes);
	}

	private void writeSetting(int at, int name, int value) {
		byte[] target = output().buffer();
		target[at] = 0;
		target[at + 1] = (byte) name;
		Frames.writeInt(target, at + 2, value);
	}

	/** Whether the client has sent its settings. */
	boolean hasSettings() {
		return this.reader.hasSettings();
	}

	/* Turns. */

	@Override
	public void channelRead(ChannelHandlerContext reading, Object message) {
		ByteBuf bytes = (ByteBuf) message;
		try {
			beginTurn();
			read(bytes);
		}
		finally {
			bytes.release();
		}
	}

	private void beginTurn() {
		if (!this.inTurn) {
			this.inTurn = true;
			this.turnNanos = System.nanoTime();
			this.watchdog.onReceived(this.turnNanos);
			this.account.touch(this.turnNanos);
		}
	}

	private void read(ByteBuf bytes) {
		int before = this.rest.length;
		if (before > MAX_REST_BYTES) {
			fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too much unprocessed input"));
			return;
		}
		int length = before + bytes.readableBytes();
		byte[] in = this.worker.takeInput(length);
		System.arraycopy(this.rest, 0, in, 0, before);
		bytes.readBytes(in, before, length - before);
		this.rest = NONE;
		int at = this.suspended ? 0 : read(in, 0, length);
		if (at < length && !this.over) {
			this.rest = Arrays.copyOfRange(in, at, length);
		}
		this.worker.returnInput(in);
	}

	private int read(byte[] in, int from, int to) {
		try {
			return this.over ? to : this.reader.read(in, from, to);
		}
		catch (ConnectionError ex) {
			fail(ex);
			return to;
		}
	}

	/**
	 * Whether the time of the turn is used up. The rest of the input is then processed in
	 * a later turn.
	 */
	boolean isTurnOver() {
		long usedNanos = System.nanoTime() - this.turnNanos;
		if (usedNanos < TURN_NANOS) {
			return false;
		}
		this.suspended = true;
		context().channel().config().setAutoRead(false);
		// Resume with a timer instead of a task, because the event loop runs all tasks,
		// including new ones, before it serves its other connections.
		boolean penalized = usedNanos > LONG_TURN_NANOS && this.account.isUnauthenticated();
		this.watchdog.resumeLater(this::resume, penalized ? this.worker.pauseAfter(usedNanos) : 1);
		return true;
	}

	private void resume() {
		if (this.over || context().isRemoved()) {
			return;
		}
		this.suspended = false;
		beginTurn();
		byte[] waiting = this.rest;
		this.rest = NONE;
		int at = read(waiting, 0, waiting.length);
		if (at < waiting.length && !this.over) {
			this.rest = Arrays.copyOfRange(waiting, at, waiting.length);
		}
		endTurn();
	}

	@Override
	public void channelReadComplete(ChannelHandlerContext reading) {
		endTurn();
	}

	private void endTurn() {
		if (!this.over) {
			this.window.adjust();
		}
		this.inTurn = false;
		output().flush();
		count();
		this.congested = output().isCongested();
		updateAutoRead();
	}

	/** Stops reading from a client that does not read its responses. */
	private void updateAutoRead() {
		boolean wanted = !this.suspended && !this.congested && !this.over;
		if (context().channel().config().isAutoRead() != wanted && !context().isRemoved()) {
			context().channel().config().setAutoRead(wanted);
		}
	}

	/** Schedules a flush if output was written outside of a turn. */
	void hasWritten() {
		if (!this.inTurn) {
			this.worker.sendLater(this);
		}
	}

	/** Sends output that was written outside of a turn. */
	void sendNow() {
		if (!this.inTurn) {
			output().flush();
		}
	}

	@Override
	public void channelWritabilityChanged(ChannelHandlerContext changed) {
		if (changed.channel().isWritable()) {
			output().onWritable();
			if (this.congested) {
				this.congested = false;
				updateAutoRead();
			}
		}
	}

	/* Frames that concern the connection. */

	void setting(int name, long value) {
		switch (name) {
			case 1 -> output().fields().setMaxTableBytes(value);
			case 2 -> require(value <= 1, Http2Error.PROTOCOL_ERROR);
			case Frames.INITIAL_WINDOW_SIZE -> require(value <= Integer.MAX_VALUE, Http2Error.FLOW_CONTROL_ERROR);
			case 5 -> require(value >= Frames.MAX_PAYLOAD_BYTES && value < 1 << 24, Http2Error.PROTOCOL_ERROR);
			default -> {
				// The other settings do not affect this server.
			}
		}
	}

	private static void require(boolean valid, Http2Error error) {
		if (!valid) {
			throw new ConnectionError(error, "invalid value of a setting");
		}
	}

	void settingsAcknowledged() {
		this.acknowledged = true;
	}

	boolean isAcknowledged() {
		return this.acknowledged;
	}

	void ping(byte[] in, int from, boolean ack) {
		if (ack) {
			if (this.draining && Frames.readInt(in, from) == (int) (DRAIN_PING >>> 32)) {
				stop();
			}
			return;
		}
		int at = output().frame(Http2FrameTypes.PING, Http2Flags.ACK, 0, Long.BYTES);
		System.arraycopy(in, from, output().buffer(), at, Long.BYTES);
		if (this.pings.exceedsLimit(this.turnNanos, this.streams.count() > 0)) {
			fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings"));
		}
	}

	void writePing(long data) {
		int at = output().frame(Http2FrameTypes.PING, 0, 0, Long.BYTES);
		Frames.writeInt(output().buffer(), at, (int) (data >>> 32));
		Frames.writeInt(output().buffer(), at + 4, (int) data);
	}

	/* Shutdown. */

	@Override
	public void userEventTriggered(ChannelHandlerContext triggered, Object event) {
		if (event == HttpConnection.DRAIN) {
			drain();
		}
	}

	/**
	 * Starts a graceful shutdown, so that the client can move to another connection
	 * without losing a request.
	 */
	void drain() {
		drain("");
	}

	/** Like {@link #drain()}, with a reason that the client can log. */
	void drain(String reason) {
		if (!this.draining && !this.stopped && !this.over) {
			this.draining = true;
			this.drainReason = reason;
			goAway(Integer.MAX_VALUE, Http2Error.NO_ERROR, reason);
			writePing(DRAIN_PING);
			this.watchdog.endLater(this::stop, this.limits.keepAliveTimeoutNanos());
		}
	}

	/** Accepts no further requests. */
	void stop() {
		if (!this.stopped && !this.over) {
			this.stopped = true;
			this.streams.stop();
			goAway(this.streams.lastId(), Http2Error.NO_ERROR, this.drainReason);
			this.lifetime.onStopped();
			onStreamEnd();
		}
	}

	boolean isStopped() {
		return this.stopped;
	}

	/** Ends a graceful shutdown without waiting any longer for its streams. */
	void endGracePeriod() {
		if (!this.over) {
			end();
		}
	}

	void onStreamEnd() {
		this.lifetime.onStreamEnd();
		if (this.stopped && !this.over && this.streams.count() == 0) {
			end();
		}
	}

	private void goAway(int lastId, Http2Error error, String text) {
		byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
		int at = output().frame(Http2FrameTypes.GO_AWAY, 0, 0, 8 + bytes.length);
		byte[] target = output().buffer();
		Frames.writeInt(target, at, lastId);
		Frames.writeInt(target, at + 4, (int) error.code());
		System.arraycopy(bytes, 0, target, at + 8, bytes.length);
	}

	/** Closes the connection because the client has violated the protocol. */
	void fail(ConnectionError error) {
		if (!this.over) {
			logger.debug("Connection {} is closed: {}", context().channel(), error.getMessage());
			goAway(this.streams.lastId(), error.error(), String.valueOf(error.getMessage()));
			end();
		}
	}

	/**
	 * Sends the remaining output, and closes the connection once the client has had time
	 * to read it.
	 */
	private void end() {
		this.over = true;
		this.rest = NONE;
		output().flush();
		output().close();
		this.streams.cancelAll();
		ChannelHandlerContext ending = context();
		ending.channel().config().setAutoRead(false);
		this.watchdog.endLater(ending::close, LINGER_NANOS);
		ending.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener((written) -> LingeringClose.begin(ending));
	}

	boolean isOver() {
		return this.over;
	}

	@Override
	public void channelInactive(ChannelHandlerContext left) {
		close();
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext removed) {
		close();
	}

	private void close() {
		this.over = true;
		this.rest = NONE;
		this.reader.close();
		this.streams.cancelAll();
		this.deadlines.close();
		output().close();

		this.watchdog.close();
		this.lifetime.close();
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext failed, Throwable failure) {
		if (failure instanceof IOException || failure instanceof DecoderException) {
			logger.debug("Connection {} failed", failed.channel(), failure);
			failed.close();
		}
		else {
			abort(failure);
		}
	}

	/** Closes the connection because of a failure that is not specific to one stream. */
	void abort(Throwable failure) {
		logger.error("Connection {} is closed because of an unexpected error", context().channel(), failure);
		context().close();
	}

}
