package dev.kvserver.server.internal.transport.http;

import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * A request with a body and a response that are sent over a WebSocket: each message of
 * the client is a line of the body, and each line of the response is a message to the
 * client. Confined to its event loop, except for the methods of {@link HttpSink}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class WebSocketConnection extends ChannelInboundHandlerAdapter implements HttpSink {

	private static final Logger logger = LoggerFactory.getLogger(WebSocketConnection.class);

	private static final FailureLog FAILURES = new FailureLog(logger);

	private static final ByteString NEWLINE = ByteString.copyFromUtf8("\n");

	/** The memory for a line, in addition to its content. */
	private static final int LINE_BYTES = 128;

	/** A larger message waits for memory before the rest of it is read. */
	private static final int SMALL_BYTES = 16 << 10;

	private final Channel channel;

	private final int maxBytes;

	/** Whether the lines are a stream of requests, instead of parts of one request. */
	private final boolean streaming;

	private final long idleNanos;

	private final MemoryAccount account;

	private final Frames frames;

	private final StreamedBody body;

	/** The complete frames of an incomplete message. */
	private ByteString message = ByteString.EMPTY;

	/** Lines of the body that the handler has not requested yet. */
	private final ArrayDeque<ByteString> received = new ArrayDeque<>();

	/** The size of the message and of the lines. */
	private long receivedBytes;

	/** The memory counted for the received data and for an incomplete frame. */
	private long takenBytes;

	/**
	 * The memory counted for the line that the handler is processing. As with HTTP, a
	 * single request counts until the call ends. The handler of a stream counts a line
	 * itself by the time it requests the next one.
	 */
	private long passedBytes;

	/** When memory was first counted, or when the last line was passed to the handler. */
	private long heldNanos;

	/** {@code null} unless a large message is being received or processed. */
	private @Nullable BodyAdmission admission;

	/** Whether the reply is still to come, and {@link HttpRoute#onlyAwaitsServer()}. */
	private boolean awaitsServer;

	private @Nullable Future<?> idleCheck;

	/** Whether a message to the client lacks its final frame. */
	private boolean inLine;

	private @Nullable HttpStream stream;

	/** Cancels the response if the client disconnects. */
	private @Nullable Runnable onDisconnect;

	/** Whether the client has disconnected. */
	private volatile boolean disconnected;

	/** Whether the client has not sent a message yet. */
	private boolean silent = true;

	private WebSocketConnection(Channel channel, HttpRoute route, long idleNanos, MemoryAccount account) {
		this.channel = channel;
		this.maxBytes = Math.max(1, route.maxBodyBytes());
		this.streaming = route.readsBody();
		this.awaitsServer = route.onlyAwaitsServer();
		this.idleNanos = idleNanos;
		this.account = account;
		this.frames = new Frames(this.maxBytes);
		this.body = new StreamedBody(channel, this::giveLines);
	}

	/**
	 * Switches a connection to WebSocket, and calls the handler. Called on its event
	 * loop.
	 * @param http the last handler, which is removed with the others for HTTP
	 * @param upgrade a valid request
	 * @param route the route
	 * @param target the target of the request
	 * @param idleNanos how long the client may take to send its first message, and to
	 * complete a message
	 * @param account the account of the request, which is closed with the connection
	 */
	static void takeOver(ChannelHandlerContext http, WebSocketUpgrade upgrade, HttpRoute route, RequestTarget target,
			long idleNanos, MemoryAccount account) {
		http.writeAndFlush(upgrade.response());
		WebSocketConnection connection = new WebSocketConnection(http.channel(), route, idleNanos, account);
		ChannelPipeline pipeline = http.pipeline();
		pipeline.addLast(new WebSocket13FrameEncoder(false), connection.frames, connection);
		pipeline.remove(http.handler());
		pipeline.remove(HttpResponseEncoder.class);
		pipeline.remove(RequestDecoder.class);
		connection.handle(route,
				new ReceivedRequest(route.method(), target.path(), target.parameters(), upgrade.headers(),
						ByteString.EMPTY, new AccountedBody(connection.body, account), http.channel().remoteAddress(),
						target.text()));
	}

	@Override
	public void handlerAdded(ChannelHandlerContext context) {
		this.heldNanos = now();
		checkIdleLater(this.idleNanos);
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		this.received.clear();
		endReservation();
		if (this.idleCheck != null) {
			this.idleCheck.cancel(false);
		}
	}

	private void handle(HttpRoute route, ReceivedRequest request) {
		CompletionStage<KvHttpResponse> result = route.handler().handle(request);
		this.onDisconnect = (result instanceof PendingReply pending) ? pending::abandon : null;
		result.whenComplete((reply, failure) -> {
			if (this.channel.eventLoop().inEventLoop()) {
				onReply(reply, failure);
			}
			else {
				this.channel.eventLoop().execute(() -> onReply(reply, failure));
			}
		});
		// A connection that was closed before the upgrade reports no further events.
		this.channel.closeFuture().addListener((closed) -> disconnected());
		this.channel.read();
	}

	private void onReply(@Nullable KvHttpResponse reply, @Nullable Throwable failure) {
		this.onDisconnect = null;
		this.silent = false;
		if (this.awaitsServer) {
			// A client that does not read its response must not keep the reservation.
			this.awaitsServer = false;
			endReservation();
		}
		if (reply == null) {
			FAILURES.report("Failed to respond to a WebSocket", requireNonNull(failure));
			close(WebSocketCloseStatus.INTERNAL_SERVER_ERROR);
			return;
		}
		HttpStream streamed = reply.stream();
		if (streamed == null) {
			write(reply.body().concat(NEWLINE));
			end();
			return;
		}
		this.stream = streamed;
		this.onDisconnect = streamed::abandon;
		streamed.start(this);
		if (!this.channel.isActive()) {
			disconnected();
		}
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object frame) {
		try {
			if (frame instanceof TextWebSocketFrame || frame instanceof BinaryWebSocketFrame
					|| frame instanceof ContinuationWebSocketFrame) {
				collect((WebSocketFrame) frame);
			}
			else if (frame instanceof PingWebSocketFrame ping) {
				context.write(new PongWebSocketFrame(ping.content().retain()));
			}
			else if (frame instanceof CloseWebSocketFrame) {
				disconnected();
				close(WebSocketCloseStatus.NORMAL_CLOSURE);
			}
		}
		finally {
			ReferenceCountUtil.release(frame);
		}
		giveLines();
	}

	/** Ignores frames that arrive after the client has disconnected. */
	private void collect(WebSocketFrame frame) {
		if (this.disconnected) {
			return;
		}
		int bytes = frame.content().readableBytes();
		if (bytes > this.maxBytes - this.message.size()) {
			throw new TooLongFrameException("a message has more than " + this.maxBytes + " bytes");
		}
		this.receivedBytes += bytes;
		this.message = this.message.concat(ByteString.copyFrom(frame.content().nioBuffer()));
		if (frame.isFinalFragment()) {
			this.silent = false;
			this.received.add(this.message.concat(NEWLINE));
			this.message = ByteString.EMPTY;
			if (this.admission != null && this.awaitsServer) {
				this.admission.keepUntilResponse();
			}
		}
	}

	@Override
	public void channelReadComplete(ChannelHandlerContext context) {
		// Flush once per turn, so that all pongs are sent with one system call.
		context.flush();
		this.account.touch(System.nanoTime());
		count();
		if (this.admission == null && !this.disconnected && unreadBytes() > SMALL_BYTES) {
			this.admission = new BodyAdmission(context.executor(), this.account,
					MemoryAccount.arrayBytes(this.maxBytes));
			this.admission.begin(this::readMore);
		}
		readMore();
		this.account.evictIfNeeded();
	}

	private long unreadBytes() {
		return this.receivedBytes + (long) LINE_BYTES * this.received.size() + this.frames.readableBytes();
	}

	private void endReservation() {
		if (this.admission != null) {
			this.admission.release();
			this.admission = null;
		}
	}

	/** Counts what has arrived and was not passed to the handler. */
	private void count() {
		long bytes = this.receivedBytes + (long) LINE_BYTES * this.received.size()
				+ MemoryAccount.arrayBytes(this.frames.bytes());
		this.account.keep(bytes - this.takenBytes);
		if (this.takenBytes == 0 && !this.silent) {
			this.heldNanos = now();
		}
		this.takenBytes = bytes;
	}

	/**
	 * Stops reading from a client that does not read, even if it would only get pongs.
	 * While the handler is busy, a little is read ahead to detect a disconnect, but not a
	 * further large message, since a reservation only covers one.
	 */
	private void readMore() {
		boolean waitsForMemory = this.admission != null && this.admission.isWaiting();
		boolean busy = !this.received.isEmpty() || (this.streaming && this.passedBytes > 0);
		if ((!busy || unreadBytes() <= SMALL_BYTES) && this.channel.isWritable() && !waitsForMemory) {
			this.channel.read();
		}
	}

	private void giveLines() {
		releaseProcessedLines();
		if (this.received.isEmpty()) {
			return;
		}
		while (this.body.isWanted() && !this.received.isEmpty()) {
			ByteString next = this.received.remove();
			this.receivedBytes -= next.size() - NEWLINE.size();
			this.heldNanos = now();
			long bytes = MemoryAccount.arrayBytes(next.size());
			this.account.keep(bytes);
			this.passedBytes += bytes;
			this.body.deliver(next, false);
			releaseProcessedLines();
		}
		// Lines that nobody takes would stop the reading, and so hide a disconnect.
		while (this.body.isIgnored() && !this.received.isEmpty()) {
			this.receivedBytes -= this.received.remove().size() - NEWLINE.size();
		}
		count();
		readMore();
	}

	private void releaseProcessedLines() {
		if (this.body.isWanted() && this.passedBytes > 0) {
			this.account.keep(this.streaming ? -this.passedBytes : 0);
			this.passedBytes = 0;
			endReservation();
			readMore();
		}
	}

	@Override
	public void channelWritabilityChanged(ChannelHandlerContext context) {
		readMore();
		HttpStream current = this.stream;
		if (current != null && context.channel().isWritable()) {
			current.ready();
		}
	}

	/**
	 * A client may be idle between messages, but not before the first one or within one.
	 */
	private void checkIdle() {
		boolean isAwaited = this.silent || this.takenBytes > 0;
		long leftNanos = isAwaited ? this.heldNanos + this.idleNanos - now() : this.idleNanos;
		if (leftNanos > 0) {
			checkIdleLater(leftNanos);
		}
		else {
			cutOff(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE);
		}
	}

	private void checkIdleLater(long delayNanos) {
		this.idleCheck = this.channel.eventLoop().schedule(this::checkIdle, delayNanos, TimeUnit.NANOSECONDS);
	}

	private long now() {
		return this.channel.eventLoop().ticker().nanoTime();
	}

	/** On shutdown, closes the connection if the client has not sent a message yet. */
	@Override
	public void userEventTriggered(ChannelHandlerContext context, Object event) {
		if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
			context.close();
		}
		else if (event == HttpConnection.DRAIN && this.silent) {
			close(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE);
		}
	}

	private void disconnected() {
		this.disconnected = true;
		Runnable callback = this.onDisconnect;
		if (callback != null) {
			this.onDisconnect = null;
			callback.run();
		}
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
		logger.debug("WebSocket {} failed", context.channel(), cause);
		disconnected();
		close((cause instanceof TooLongFrameException) ? WebSocketCloseStatus.MESSAGE_TOO_BIG
				: WebSocketCloseStatus.PROTOCOL_ERROR);
	}

	/** Closes the connection at once, even if the client does not read. */
	private void cutOff(WebSocketCloseStatus status) {
		disconnected();
		this.channel.writeAndFlush(new CloseWebSocketFrame(status));
		this.channel.close();
	}

	private void close(WebSocketCloseStatus status) {
		this.channel.writeAndFlush(new CloseWebSocketFrame(status)).addListener(ChannelFutureListener.CLOSE);
	}

	@Override
	public boolean isWritable() {
		return this.channel.isWritable();
	}

	@Override
	public void write(ByteString piece) {
		int start = 0;
		for (int i = 0; i < piece.size(); i++) {
			if (piece.byteAt(i) == '\n') {
				writeFrame(piece.substring(start, i), true);
				start = i + 1;
			}
		}
		writeFrame(piece.substring(start), false);
	}

	/**
	 * Each line is one message. It is sent in several frames if necessary, since a line
	 * can be too long to buffer.
	 */
	private void writeFrame(ByteString text, boolean last) {
		if (this.disconnected || (text.isEmpty() && !(last && this.inLine))) {
			return;
		}
		ByteBuf content = Unpooled.wrappedBuffer(text.asReadOnlyByteBuffer());
		this.channel.writeAndFlush(this.inLine ? new ContinuationWebSocketFrame(last, 0, content)
				: new TextWebSocketFrame(last, 0, content));
		this.inLine = !last;
	}

	@Override
	public void end() {
		writeFrame(ByteString.EMPTY, true);
		if (!this.disconnected) {
			close(WebSocketCloseStatus.NORMAL_CLOSURE);
		}
	}

	/** Splits what the client sends into frames. */
	private final class Frames extends WebSocket13FrameDecoder {

		Frames(int maxBytes) {
			super(WebSocketDecoderConfig.newBuilder().allowExtensions(false).maxFramePayloadLength(maxBytes).build());
		}

		@Override
		public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
			if (WebSocketConnection.this.admission != null) {
				WebSocketConnection.this.admission.onReceived(((ByteBuf) bytes).readableBytes());
			}
			super.channelRead(context, bytes);
			shrink();
		}

		/** Netty keeps the buffer of a large frame if the next frame has begun in it. */
		private void shrink() {
			ByteBuf buffer = internalBuffer();
			if (buffer.readerIndex() > SMALL_BYTES) {
				buffer.discardReadBytes().capacity(buffer.readableBytes());
			}
		}

		/** Unlike Netty's decoders, leaves it to the connection whether to read on. */
		@Override
		public void channelReadComplete(ChannelHandlerContext context) {
			discardSomeReadBytes();
			context.fireChannelReadComplete();
		}

		int readableBytes() {
			return actualReadableBytes();
		}

		/** The memory of an incomplete frame. */
		int bytes() {
			return internalBuffer().capacity();
		}

	}

}
