package dev.kvserver.server.internal.transport.http;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.extension.HttpReply;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import dev.kvserver.server.options.HttpAccess;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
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
 * An HTTP/1 connection, confined to its event loop.
 * <p>
 * Requests are processed one at a time, in their order. Nothing is read meanwhile, so
 * further requests wait in the socket. What was decoded together with the current request
 * waits in a queue, which holds at most the content of one read. Only a handler that
 * reads the body itself receives input while it runs.
 * <p>
 * A body that the route does not need is read and discarded before the response is sent,
 * as Go does, so that the connection can be reused. If it is long, or if the client waits
 * for a status 100 (Continue), the response is sent at once, and the connection is closed
 * (see {@link LingeringClose}).
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
public final class HttpConnection extends ChannelInboundHandlerAdapter {

	/**
	 * Fired through a connection's pipeline, closes it after the current response, or at
	 * once if it is idle.
	 */
	public static final Object DRAIN = new Object() {

		@Override
		public String toString() {
			return "DRAIN";
		}

	};

	private static final Logger logger = LoggerFactory.getLogger(HttpConnection.class);

	private static final FailureLog FAILURES = new FailureLog(logger);

	private final HttpRoutes routes;

	private final long idleNanos;

	private final HttpAccess access;

	private final MemoryBudget bodies;

	private final ResponseEncoder encoder;

	/** Decoded messages that wait until the current response is written. */
	private final ArrayDeque<HttpObject> queue = new ArrayDeque<>();

	private State state = State.READING;

	/** Set when the handler is added. */
	private @Nullable RequestFilter filter;

	/** The current request, {@code null} between two requests. */
	private @Nullable Exchange exchange;

	/** Cancels the current response if the client disconnects. */
	private @Nullable Runnable onDisconnect;

	private @Nullable StreamedResponse streamed;

	/** The value of {@code Access-Control-Allow-Origin}, {@code null} for none. */
	private @Nullable String origin;

	/** Switches to WebSocket when the request is complete. */
	private @Nullable Runnable upgrade;

	private @Nullable Future<?> idleCheck;

	/** When the connection is closed because it is idle. Ignored while a handler runs. */
	private long deadlineNanos;

	private boolean first = true;

	private boolean processing;

	private boolean draining;

	private boolean inputEnded;

	private HttpConnection(HttpRoutes routes, HttpOptions options) {
		this.routes = routes;
		this.idleNanos = options.idleTimeout().toNanos();
		this.access = options.access();
		this.bodies = options.bodies();
		this.encoder = new ResponseEncoder(InstantSource.system());
	}

	/**
	 * Adds the handlers for HTTP/1 to a connection. Called on its event loop.
	 * @param pipeline the pipeline, at the end of which they are added
	 * @param routes the routes
	 * @param options the options
	 */
	public static void addTo(ChannelPipeline pipeline, HttpRoutes routes, HttpOptions options) {
		pipeline.channel().config().setAutoRead(false);
		pipeline.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
		pipeline.addLast(new UnreadResponses(options.memory()), new RequestDecoder(options.maxHeadBytes()),
				new HttpResponseEncoder(), new HttpConnection(routes, options));
	}

	@Override
	public void handlerAdded(ChannelHandlerContext context) {
		this.filter = new RequestFilter(context.channel(), this.routes, this.access);
		this.deadlineNanos = now(context) + this.idleNanos;
		checkIdleLater(context, this.idleNanos);
		context.read();
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		this.queue.add((HttpObject) message);
		process(context);
	}

	@Override
	public void userEventTriggered(ChannelHandlerContext context, Object event) {
		if (event == DRAIN) {
			this.draining = true;
			if (this.state == State.READING && this.exchange == null) {
				context.close();
			}
		}
		else if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
			this.inputEnded = true;
			if (this.state == State.READING || this.state == State.ENDED) {
				context.close();
			}
			disconnected();
		}
	}

	/** Like Go, treats a client that has closed its output as disconnected. */
	private void disconnected() {
		Runnable callback = this.onDisconnect;
		if (callback != null) {
			this.onDisconnect = null;
			callback.run();
		}
	}

	@Override
	public void channelWritabilityChanged(ChannelHandlerContext context) {
		StreamedResponse current = this.streamed;
		if (current != null && context.channel().isWritable()) {
			current.ready();
		}
	}

	@Override
	public void channelInactive(ChannelHandlerContext context) {
		this.state = State.ENDED;
		disconnected();
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		this.queue.forEach(ReferenceCountUtil::release);
		this.queue.clear();
		if (this.exchange != null) {
			this.exchange.release();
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
	 * can send many requests ahead.
	 */
	private void process(ChannelHandlerContext context) {
		if (this.processing) {
			return;
		}
		this.processing = true;
		while ((isReading() || bodyIsWanted()) && !this.queue.isEmpty()) {
			HttpObject message = this.queue.remove();
			try {
				process(context, message);
			}
			finally {
				ReferenceCountUtil.release(message);
			}
		}
		this.processing = false;
		if (context.isRemoved()) {
			return;
		}
		if (isReading() && this.inputEnded) {
			context.close();
		}
		else if (isReading() || (isStreamed() && this.queue.isEmpty())) {
			context.read();
		}
	}

	/**
	 * Whether the handler reads the body itself. The connection then has to read on, to
	 * notice when the client disconnects.
	 */
	private boolean isStreamed() {
		return this.exchange != null && this.exchange.isStreamed();
	}

	private boolean bodyIsWanted() {
		boolean responding = this.state == State.HANDLING || this.state == State.STREAMING;
		return responding && this.exchange != null && this.exchange.wantsPiece();
	}

	private boolean isReading() {
		return this.state == State.READING;
	}

	/** A message can be both head and end of a request. */
	private void process(ChannelHandlerContext context, HttpObject message) {
		if (message instanceof HttpRequest head && this.state == State.READING) {
			onHead(context, head);
		}
		Exchange current = this.exchange;
		if (!(message instanceof HttpContent content) || current == null) {
			return;
		}
		if (this.state == State.READING && !current.isStreamed()) {
			onContent(context, current, content);
		}
		else if (bodyIsWanted()) {
			onPiece(context, current, content);
		}
	}

	/**
	 * Closes the connection if the part is malformed, since the rest of the input cannot
	 * be trusted.
	 */
	private static void onPiece(ChannelHandlerContext context, Exchange current, HttpContent content) {
		if (content.decoderResult().isFailure()) {
			context.close();
			return;
		}
		current.addBody(content.content(), content instanceof LastHttpContent);
	}

	private void onHead(ChannelHandlerContext context, HttpRequest head) {
		HeadCheck.Refusal refusal = HeadCheck.check(head, this.first);
		RequestTarget target = (refusal == null) ? RequestTarget.of(head) : null;
		this.first = false;
		if (target == null) {
			refuse(context, (refusal != null) ? refusal : HeadCheck.BAD_REQUEST);
			return;
		}
		HttpRoute route = route(context, head, target);
		Exchange current = new Exchange(context.channel(), head, target, route, this.bodies, () -> process(context));
		this.exchange = current;
		boolean waits = HttpUtil.is100ContinueExpected(head);
		if (current.bodyIsTooLong() || (waits && !current.wantsBody())) {
			respond(context, current);
		}
		else if (waits) {
			context.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
		}
		if (current.isStreamed()) {
			respond(context, current);
		}
	}

	private HttpRoute route(ChannelHandlerContext context, HttpRequest head, RequestTarget target) {
		// That of a request with a body was not used.
		this.upgrade = null;
		RequestFilter requestFilter = requireNonNull(this.filter);
		HttpReply refusal = requestFilter.refusal(head, target);
		this.origin = (refusal == null) ? requestFilter.origin(head) : null;
		if (refusal != null) {
			return HttpRoute.always(refusal);
		}
		HttpRoute webSocketRoute = WebSocketUpgrade.isRequested(head) ? this.routes.findForWebSocket(target) : null;
		if (webSocketRoute == null) {
			return this.routes.find(head.method().name(), target);
		}
		WebSocketUpgrade request = new WebSocketUpgrade(head);
		HttpReply refused = request.refusal();
		if (refused == null) {
			this.upgrade = () -> WebSocketConnection.takeOver(context, request, webSocketRoute, target, this.idleNanos,
					this.bodies);
		}
		return HttpRoute.always((refused != null) ? refused : WebSocketUpgrade.TOO_EARLY);
	}

	private void onContent(ChannelHandlerContext context, Exchange current, HttpContent content) {
		if (content.decoderResult().isFailure()) {
			refuse(context, HeadCheck.BAD_REQUEST);
			return;
		}
		current.addBody(content.content(), content instanceof LastHttpContent);
		if (this.upgrade != null && current.bodyIsComplete() && !current.hasBody()) {
			this.state = State.ENDED;
			this.upgrade.run();
		}
		else if (current.bodyIsComplete() || current.bodyIsTooLong()) {
			respond(context, current);
		}
	}

	private void respond(ChannelHandlerContext context, Exchange current) {
		if (current.wantsBody() && current.bodyIsTooLong()) {
			write(context, current, HttpReply.error(413, "Request Entity Too Large"));
			return;
		}
		this.state = State.HANDLING;
		CompletionStage<HttpReply> result = current.handle();
		this.onDisconnect = (result instanceof PendingReply pending) ? pending::abandon : null;
		if (this.inputEnded) {
			disconnected();
		}
		result.whenComplete((reply, failure) -> {
			if (context.executor().inEventLoop()) {
				onReply(context, current, reply, failure);
			}
			else {
				context.executor().execute(() -> onReply(context, current, reply, failure));
			}
		});
	}

	private void onReply(ChannelHandlerContext context, Exchange current, @Nullable HttpReply reply,
			@Nullable Throwable failure) {
		if (this.state != State.HANDLING) {
			return;
		}
		if (reply != null) {
			write(context, current, reply);
			return;
		}
		FAILURES.report("Failed to respond to " + current, requireNonNull(failure));
		write(context, current, HttpReply.error(500, "Internal Server Error"));
	}

	private void write(ChannelHandlerContext context, Exchange current, HttpReply reply) {
		current.release();
		this.state = State.WRITING;
		this.deadlineNanos = now(context) + this.idleNanos;
		this.onDisconnect = null;
		boolean keepAlive = current.bodyIsComplete() && !this.draining && HttpUtil.isKeepAlive(current.head());
		HttpStream stream = reply.stream();
		if (stream != null) {
			stream(context, current, reply, stream, keepAlive);
			return;
		}
		context.writeAndFlush(this.encoder.complete(current.head(), reply, this.origin, keepAlive))
			.addListener((written) -> onWritten(context, current, keepAlive, written.isSuccess()));
	}

	private void stream(ChannelHandlerContext context, Exchange current, HttpReply reply, HttpStream stream,
			boolean keepAlive) {
		boolean old = current.head().protocolVersion().minorVersion() == 0;
		boolean staysOpen = keepAlive && !old;
		StreamedResponse sending = new StreamedResponse(context, stream,
				(sent) -> onWritten(context, current, staysOpen, sent));
		this.state = State.STREAMING;
		this.streamed = sending;
		this.onDisconnect = sending::abandon;
		context.writeAndFlush(this.encoder.head(current.head(), reply, this.origin, staysOpen));
		stream.start(sending);
		if (this.inputEnded) {
			disconnected();
		}
	}

	private void onWritten(ChannelHandlerContext context, Exchange current, boolean keepAlive, boolean success) {
		this.streamed = null;
		this.onDisconnect = null;
		if (!success) {
			context.close();
		}
		else if (!keepAlive || this.draining) {
			end(context, !current.bodyIsComplete());
		}
		else {
			this.deadlineNanos = now(context) + this.idleNanos;
			this.exchange = null;
			this.state = State.READING;
			process(context);
		}
	}

	private void refuse(ChannelHandlerContext context, HeadCheck.Refusal refusal) {
		if (refusal.isSilent()) {
			end(context, false);
			return;
		}
		this.state = State.WRITING;
		context.writeAndFlush(this.encoder.refusal(refusal)).addListener((written) -> end(context, true));
	}

	/** Closes the connection, with a delay if the client may still be sending. */
	private void end(ChannelHandlerContext context, boolean linger) {
		this.state = State.ENDED;
		if (!linger || this.inputEnded) {
			context.close();
			return;
		}
		// Before the decoder is removed, since it then passes on the bytes that it has
		// kept.
		LingeringClose.begin(context);
		if (context.isRemoved()) {
			context.pipeline().remove(RequestDecoder.class);
		}
	}

	/** Uses one timer per idle period instead of one per request. */
	private void checkIdle(ChannelHandlerContext context) {
		long leftNanos = this.deadlineNanos - now(context);
		if (this.state == State.HANDLING || this.state == State.STREAMING) {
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

	/** What the connection is doing. */
	private enum State {

		/** Reads a request, or waits for one. */
		READING,
		/** Waits for a handler. */
		HANDLING,
		/** Writes the response. */
		WRITING,
		/** Sends a response in parts, for any length of time. */
		STREAMING,
		/** Discards all further input. */
		ENDED

	}

}
