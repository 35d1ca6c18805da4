package dev.kvserver.server.internal.transport.http;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * An HTTP/1 connection, confined to its event loop. Passes each request to an
 * {@link Exchange}, and decides when the connection is closed.
 * <p>
 * Requests are processed one at a time, in their order. Further requests wait in a queue,
 * and then in the socket. Only a handler that reads the body itself receives input while
 * it runs.
 * <p>
 * If a response is sent before the body of its request was read, the connection is closed
 * (see {@link LingeringClose}).
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
public final class HttpConnection extends ChannelInboundHandlerAdapter {

	/**
	 * An event that, when fired through a connection's pipeline, closes the connection
	 * after the current response, or immediately if it is idle.
	 */
	public static final Object DRAIN = new Object();

	private static final Logger logger = LoggerFactory.getLogger(HttpConnection.class);

	/** The memory for a part of a body, in addition to its content. */
	private static final int PART_BYTES = 256;

	/**
	 * The limit for queued messages, which is more than two reads can contain. So many
	 * messages only arrive when a client closes its output (see {@link InputTurns}), and
	 * would later be processed without yielding the event loop.
	 */
	private static final int MAX_QUEUED = 25_000;

	/**
	 * No more is read while the pipelined requests in the queue take this much memory.
	 */
	private static final int READ_AHEAD_BYTES = 256 << 10;

	private final HttpRoutes routes;

	private final long idleNanos;

	private final MemoryAccount account;

	private final RequestDecoder decoder;

	/** The memory of the messages in the queue. */
	private long queuedBytes;

	/** The memory that was last counted. */
	private long keptBytes;

	/** Decoded messages that wait until the current response is written. */
	private final ArrayDeque<HttpObject> queue = new ArrayDeque<>();

	private final RequestFilter filter;

	/** The current request, {@code null} between two requests. */
	private @Nullable Exchange exchange;

	/** Switches to WebSocket when the request is complete. */
	private @Nullable Runnable upgrade;

	private @Nullable Future<?> idleCheck;

	/** When the connection is closed because it is idle. Ignored while a handler runs. */
	private long deadlineNanos;

	private boolean first = true;

	private boolean processing;

	private boolean draining;

	private boolean inputEnded;

	/** Whether all further input is discarded. */
	private boolean ended;

	private HttpConnection(Channel channel, HttpRoutes routes, HttpOptions options, MemoryAccount account) {
		this.routes = routes;
		this.idleNanos = options.idleTimeout().toNanos();
		this.filter = new RequestFilter(channel, routes, options.access());
		this.account = account;
		this.decoder = new RequestDecoder(options.maxHeadBytes());
	}

	/**
	 * Adds the handlers for HTTP/1 to a connection. Called on its event loop.
	 * @param pipeline the pipeline, at the end of which they are added
	 * @param routes the routes
	 * @param options the options
	 * @param account counts the memory that is retained for the connection
	 */
	public static void addTo(ChannelPipeline pipeline, HttpRoutes routes, HttpOptions options, MemoryAccount account) {
		pipeline.channel().config().setAutoRead(false);
		pipeline.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
		HttpConnection connection = new HttpConnection(pipeline.channel(), routes, options, account);
		pipeline.addLast(new InputTurns(account), new UnreadResponses(options.memory(), account), connection.decoder,
				new HttpResponseEncoder(), connection);
	}

	@Override
	public void handlerAdded(ChannelHandlerContext context) {
		this.deadlineNanos = now(context) + this.idleNanos;
		checkIdleLater(context, this.idleNanos);
		context.read();
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		this.queue.add((HttpObject) message);
		this.queuedBytes += heapBytes((HttpObject) message);
		if (this.queue.size() > MAX_QUEUED) {
			end(context, false);
		}
		else {
			process(context);
		}
	}

	private static long heapBytes(HttpObject message) {
		if (message instanceof HttpRequest head) {
			return Exchange.heapBytes(head);
		}
		int trailers = (message instanceof LastHttpContent last) ? last.trailingHeaders().size() : 0;
		return PART_BYTES * (1L + trailers) + ((HttpContent) message).content().readableBytes();
	}

	@Override
	public void channelReadComplete(ChannelHandlerContext context) {
		this.account.touch(System.nanoTime());
		count();
		this.account.evictIfNeeded();
	}

	private void count() {
		long bytes = this.queuedBytes + this.decoder.heapBytes();
		this.account.keep(bytes - this.keptBytes);
		this.keptBytes = bytes;
	}

	@Override
	public void userEventTriggered(ChannelHandlerContext context, Object event) {
		if (event == DRAIN) {
			this.draining = true;
			if (!this.ended && this.exchange == null) {
				// Discard requests that were already read, which must not run after the
				// connection is closed.
				end(context, false);
			}
		}
		else if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
			this.inputEnded = true;
			if (this.ended || isReading()) {
				context.close();
			}
			if (this.exchange != null) {
				// Like Go, treats a client that has closed its output as disconnected.
				this.exchange.abandon();
			}
		}
	}

	@Override
	public void channelWritabilityChanged(ChannelHandlerContext context) {
		if (this.exchange != null && context.channel().isWritable()) {
			this.exchange.ready();
		}
	}

	@Override
	public void channelInactive(ChannelHandlerContext context) {
		this.ended = true;
		if (this.exchange != null) {
			this.exchange.close();
		}
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		this.queue.forEach(ReferenceCountUtil::release);
		this.queue.clear();
		if (this.exchange != null) {
			this.exchange.close();
		}
		if (this.idleCheck != null) {
			this.idleCheck.cancel(false);
		}
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
		logger.debug("Connection {} failed", context.channel(), cause);
		context.close();
	}

	/**
	 * Processes the queue, then reads more. Iterates instead of recursing, since a client
	 * can pipeline many requests.
	 */
	private void process(ChannelHandlerContext context) {
		if (this.processing) {
			return;
		}
		this.processing = true;
		while (wantsInput() && !this.queue.isEmpty()) {
			HttpObject message = this.queue.remove();
			this.queuedBytes -= heapBytes(message);
			try {
				process(context, message);
			}
			finally {
				ReferenceCountUtil.release(message);
			}
		}
		this.processing = false;
		count();
		if (context.isRemoved()) {
			return;
		}
		if (isReading() && this.inputEnded) {
			context.close();
		}
		else if (isReading() || readsAhead()) {
			context.read();
		}
	}

	/**
	 * Whether to keep reading while a handler runs. Reading fetches the next part of a
	 * streamed body, and detects a disconnect, which only epoll reports without a read.
	 */
	private boolean readsAhead() {
		return this.exchange != null && this.exchange.isRunning() && !this.inputEnded
				&& (this.queue.isEmpty() || (this.exchange.isBodyComplete() && this.queuedBytes < READ_AHEAD_BYTES));
	}

	/** Whether the next message in the queue can be processed. */
	private boolean wantsInput() {
		return !this.ended && (this.exchange == null || this.exchange.wantsPart());
	}

	/** Whether the connection waits for a request, or for the rest of one. */
	private boolean isReading() {
		return !this.ended && (this.exchange == null || this.exchange.isReceiving());
	}

	/** A message can be both head and end of a request. */
	private void process(ChannelHandlerContext context, HttpObject message) {
		if (message instanceof HttpRequest head && isReading()) {
			onHead(context, head);
		}
		if (message instanceof HttpContent content && this.exchange != null && wantsInput()) {
			onContent(context, this.exchange, content);
		}
	}

	private void onHead(ChannelHandlerContext context, HttpRequest head) {
		boolean isFirst = this.first;
		this.first = false;
		this.upgrade = null;
		// The bytes after a CONNECT may be meant for the tunnel, and are no request.
		boolean keepAlive = HttpUtil.isKeepAlive(head) && !head.method().equals(HttpMethod.CONNECT);
		Exchange current = new Exchange(context.channel(), head, this.filter, this.account.openRequest(),
				new Response(context, keepAlive));
		this.exchange = current;
		if (this.inputEnded) {
			current.abandon();
		}
		current.begin(isFirst, (request, target) -> route(context, request, target));
	}

	/**
	 * Finds the route of a request. For a valid WebSocket upgrade, the returned route is
	 * an error response that is only used if the request has a body.
	 */
	private HttpRoute route(ChannelHandlerContext context, HttpRequest head, RequestTarget target) {
		HttpRoute webSocketRoute = WebSocketUpgrade.isRequested(head) ? this.routes.findForWebSocket(target) : null;
		if (webSocketRoute == null) {
			return this.filter.route(head, target);
		}
		WebSocketUpgrade request = new WebSocketUpgrade(head);
		KvHttpResponse refused = request.refusal();
		if (refused == null) {
			this.upgrade = () -> WebSocketConnection.takeOver(context, request, webSocketRoute, target, this.idleNanos,
					requireNonNull(this.exchange).account());
		}
		return HttpRoute.always((refused != null) ? refused : WebSocketUpgrade.TOO_EARLY);
	}

	private void onContent(ChannelHandlerContext context, Exchange current, HttpContent content) {
		boolean last = content instanceof LastHttpContent;
		if (content.decoderResult().isFailure() && current.isReceiving()) {
			current.refuse(HeadCheck.BAD_REQUEST);
		}
		else if (content.decoderResult().isFailure()) {
			// The response may have begun, and the rest of the input cannot be trusted.
			context.close();
		}
		else if (this.upgrade != null && last && !content.content().isReadable()) {
			this.ended = true;
			this.upgrade.run();
		}
		else {
			this.upgrade = null;
			current.addBody(content.content(), last);
		}
	}

	private void onWritten(ChannelHandlerContext context, boolean keepAlive, boolean success) {
		boolean unread = !requireNonNull(this.exchange).isBodyComplete();
		this.exchange.account().close();
		this.exchange = null;
		if (!success || !keepAlive || this.draining) {
			end(context, success && unread);
		}
		else {
			this.deadlineNanos = now(context) + this.idleNanos;
			process(context);
		}
	}

	/** Closes the connection, with a delay if the client may still be sending. */
	private void end(ChannelHandlerContext context, boolean linger) {
		this.ended = true;
		if (!linger || this.inputEnded) {
			context.close();
			return;
		}
		// Do this first: when the decoder is removed, it passes on the bytes that it has
		// buffered.
		LingeringClose.begin(context);
		if (context.isRemoved()) {
			context.pipeline().remove(RequestDecoder.class);
		}
	}

	/** Uses one timer per idle period instead of one per request. */
	private void checkIdle(ChannelHandlerContext context) {
		long leftNanos = this.deadlineNanos - now(context);
		if (this.exchange != null && this.exchange.isRunning()) {
			checkIdleLater(context, this.idleNanos);
		}
		else if (leftNanos > 0) {
			checkIdleLater(context, leftNanos);
		}
		else {
			context.close();
		}
	}

	private void checkIdleLater(ChannelHandlerContext context, long delayNanos) {
		this.idleCheck = context.executor().schedule(() -> checkIdle(context), delayNanos, TimeUnit.NANOSECONDS);
	}

	private static long now(ChannelHandlerContext context) {
		return context.executor().ticker().nanoTime();
	}

	/** Sends the response of the current exchange. */
	private final class Response implements HttpTransport, HttpSink {

		private final ChannelHandlerContext context;

		/** Whether the connection stays open, as far as known. */
		private boolean keepAlive;

		Response(ChannelHandlerContext context, boolean keepAlive) {
			this.context = context;
			this.keepAlive = keepAlive;
		}

		@Override
		public void sendContinue() {
			this.context.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
		}

		@Override
		public void send(FullHttpResponse response) {
			prepare(response);
			writeLast(response);
		}

		@Override
		public HttpSink stream(HttpResponse head) {
			// In HTTP/1.0, the end of the connection marks the end of the body.
			this.keepAlive &= head.protocolVersion().minorVersion() > 0;
			prepare(head);
			this.context.writeAndFlush(head);
			return this;
		}

		private void prepare(HttpResponse response) {
			HttpConnection.this.deadlineNanos = now(this.context) + HttpConnection.this.idleNanos;
			this.keepAlive &= !HttpConnection.this.draining
					&& requireNonNull(HttpConnection.this.exchange).isBodyComplete();
			ResponseEncoder.addConnection(response, this.keepAlive);
		}

		@Override
		public boolean isWritable() {
			return this.context.channel().isWritable();
		}

		/** Ignores an empty part, which would end a chunked body. */
		@Override
		public void write(ByteString piece) {
			if (!piece.isEmpty()) {
				this.context
					.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(piece.asReadOnlyByteBuffer())));
			}
		}

		/** After the port was closed, no event loop is left to report the write. */
		@Override
		public void end() {
			if (!this.context.executor().isShuttingDown()) {
				writeLast(LastHttpContent.EMPTY_LAST_CONTENT);
			}
		}

		private void writeLast(LastHttpContent last) {
			this.context.writeAndFlush(last)
				.addListener((written) -> onWritten(this.context, this.keepAlive, written.isSuccess()));
		}

		@Override
		public void refuse(@Nullable FullHttpResponse response) {
			if (response == null) {
				HttpConnection.this.end(this.context, false);
				return;
			}
			ResponseEncoder.addConnection(response, false);
			this.context.writeAndFlush(response).addListener((written) -> HttpConnection.this.end(this.context, true));
		}

		@Override
		public void onPartWanted() {
			process(this.context);
		}

	}

}
