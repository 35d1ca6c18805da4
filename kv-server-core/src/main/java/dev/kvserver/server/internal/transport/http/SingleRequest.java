package dev.kvserver.server.internal.transport.http;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpReply;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * A request with a stream of its own, as in HTTP/2. It gets the same response as over
 * HTTP/1. Confined to the connection's event loop, unless stated otherwise.
 */
public final class SingleRequest {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(SingleRequest.class));

	private static final ResponseEncoder ENCODER = new ResponseEncoder(InstantSource.system());

	/** The memory for a part of a body, in addition to its content. */
	private static final int PART_BYTES = 128;

	private final Channel channel;

	private final HttpRequest head;

	private final ResponseWriter writer;

	private final RequestFilter filter;

	private final MemoryBudget bodies;

	/** Parts of the body that the handler has not requested yet. */
	private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>(0);

	private int waitingBytes;

	private boolean bodyIsHere;

	private @Nullable Exchange exchange;

	private boolean responding;

	private boolean over;

	/** Cancels the response if the client disconnects. */
	private @Nullable Runnable onDisconnect;

	private @Nullable HttpStream stream;

	/**
	 * Creates a request when its head has arrived.
	 * @param channel the connection
	 * @param routes the routes
	 * @param options the options of HTTP/1 connections
	 * @param head the head, in the form of HTTP/1
	 * @param writer sends the response
	 */
	public SingleRequest(Channel channel, HttpRoutes routes, HttpOptions options, HttpRequest head,
			ResponseWriter writer) {
		this.channel = channel;
		this.head = head;
		this.writer = writer;
		this.filter = new RequestFilter(channel, routes, options.access());
		this.bodies = options.bodies();
	}

	/** Starts to process the request. */
	public void begin() {
		HeadCheck.Refusal malformed = HeadCheck.check(this.head, false);
		RequestTarget target = (malformed == null) ? RequestTarget.of(this.head) : null;
		if (target == null) {
			HeadCheck.Refusal why = (malformed != null) ? malformed : HeadCheck.BAD_REQUEST;
			this.responding = true;
			write(HttpReply.text(why.status(), why.text()), null);
			return;
		}
		HttpReply refusal = this.filter.refusal(this.head, target);
		HttpRoute route = (refusal != null) ? HttpRoute.always(refusal)
				: this.filter.routes().find(this.head.method().name(), target);
		Exchange begun = new Exchange(this.channel, this.head, target, route, this.bodies, this::giveWanted);
		this.exchange = begun;
		if (begun.isStreamed() || begun.bodyIsTooLong()) {
			respond(begun);
		}
	}

	/**
	 * Adds a part of the body.
	 * @param part the bytes, which are copied if they are needed later
	 * @param last whether it is the last part
	 */
	public void body(ByteBuf part, boolean last) {
		Exchange current = this.exchange;
		if (current == null || this.over) {
			return;
		}
		this.bodyIsHere |= last;
		if (current.isStreamed()) {
			this.waiting.add(Unpooled.copiedBuffer(part));
			this.waitingBytes += PART_BYTES + part.readableBytes();
			giveWanted();
		}
		else if (!this.responding) {
			current.addBody(part, last);
			if (last || current.bodyIsTooLong()) {
				respond(current);
			}
		}
	}

	/**
	 * Whether more of the body can be processed.
	 * @return {@code false} until the handler has read all parts that have arrived
	 */
	public boolean isReading() {
		return this.waiting.isEmpty();
	}

	/**
	 * How much of the body waits for the rest, or for the handler.
	 * @return the memory that it uses, in bytes
	 */
	public int unreadBytes() {
		Exchange current = this.exchange;
		return this.waitingBytes + ((current != null && !this.responding) ? current.collectedBytes() : 0);
	}

	private void giveWanted() {
		Exchange current = this.exchange;
		while (current != null && current.wantsPiece() && !this.waiting.isEmpty()) {
			ByteBuf part = this.waiting.remove();
			this.waitingBytes -= PART_BYTES + part.readableBytes();
			current.addBody(part, this.bodyIsHere && this.waiting.isEmpty());
		}
		if (this.waiting.isEmpty()) {
			this.writer.requestMore();
		}
	}

	private void respond(Exchange current) {
		this.responding = true;
		if (current.wantsBody() && current.bodyIsTooLong()) {
			write(HttpReply.error(413, "Request Entity Too Large"), null);
			return;
		}
		CompletionStage<HttpReply> result = current.handle();
		this.onDisconnect = (result instanceof PendingReply pending) ? pending::abandon : null;
		result.whenComplete((reply, failure) -> run(() -> onReply(current, reply, failure)));
	}

	private void run(Runnable step) {
		if (this.channel.eventLoop().inEventLoop()) {
			step.run();
		}
		else if (this.channel.isActive()) {
			this.channel.eventLoop().execute(step);
		}
	}

	private void onReply(Exchange current, @Nullable HttpReply reply, @Nullable Throwable failure) {
		if (this.over) {
			return;
		}
		if (reply == null) {
			FAILURES.report("Failed to respond to " + current, requireNonNull(failure));
		}
		write((reply != null) ? reply : HttpReply.error(500, "Internal Server Error"), this.filter.origin(this.head));
	}

	private void write(HttpReply reply, @Nullable String origin) {
		this.onDisconnect = null;
		releaseBody();
		HttpStream streamed = reply.stream();
		if (streamed == null) {
			FullHttpResponse full = ENCODER.complete(this.head, reply, origin, true);
			this.over = true;
			this.writer.head(full);
			this.writer.body(ByteString.copyFrom(full.content().nioBuffer()));
			this.writer.end();
			return;
		}
		this.stream = streamed;
		this.onDisconnect = streamed::abandon;
		this.writer.head(ENCODER.head(this.head, reply, origin, true));
		streamed.start(new Sink());
	}

	private void releaseBody() {
		if (this.exchange != null) {
			this.exchange.release();
		}
	}

	/** Called when more of the response can be sent. */
	public void ready() {
		if (this.stream != null && !this.over) {
			this.stream.ready();
		}
	}

	/** Called when the client has disconnected. */
	public void disconnected() {
		this.over = true;
		this.waiting.clear();
		releaseBody();
		Runnable callback = this.onDisconnect;
		if (callback != null) {
			this.onDisconnect = null;
			callback.run();
		}
	}

	/** Sends the response. */
	public interface ResponseWriter {

		/**
		 * Sends the head.
		 * @param head the status and the headers, in the form of HTTP/1
		 */
		void head(HttpResponse head);

		/**
		 * Sends a part of the body.
		 * @param piece the bytes, may be empty
		 */
		void body(ByteString piece);

		/** Ends the response. */
		void end();

		/**
		 * Whether the client keeps up. Thread-safe.
		 * @return {@code false} when much waits to be sent, until
		 * {@link SingleRequest#ready()} is called
		 */
		boolean isWritable();

		/** Called when more of the request's body can be processed. */
		void requestMore();

	}

	/** Sends a response in parts. Thread-safe. */
	private final class Sink implements HttpSink {

		@Override
		public boolean isWritable() {
			return SingleRequest.this.writer.isWritable();
		}

		@Override
		public void write(ByteString piece) {
			run(() -> {
				if (!SingleRequest.this.over) {
					SingleRequest.this.writer.body(piece);
				}
			});
		}

		@Override
		public void end() {
			run(() -> {
				if (!SingleRequest.this.over) {
					SingleRequest.this.over = true;
					SingleRequest.this.writer.end();
				}
			});
		}

	}

}
