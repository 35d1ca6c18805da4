package dev.kvserver.server.internal.transport.port;

import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2Error;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.internal.transport.http.Exchange;
import dev.kvserver.server.internal.transport.http.HttpOptions;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http.HttpTransport;
import dev.kvserver.server.internal.transport.http.RequestFilter;
import dev.kvserver.server.internal.transport.http2.HeaderField;
import dev.kvserver.server.internal.transport.http2.HpackEncoder;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Head;
import dev.kvserver.server.internal.transport.http2.Http2Stream;

/**
 * An HTTP/2 request that is not a gRPC call. Like an HTTP/1 connection, this stream
 * passes the request to an {@link Exchange}. Confined to the connection's event loop,
 * unless stated otherwise.
 */
final class EndpointStream extends Http2Stream implements HttpTransport {

	private static final int WRITABLE_BYTES = 64 << 10;

	/** Connection-specific headers, which HTTP/2 forbids. */
	private static final Set<String> HTTP1_HEADERS = Set.of("connection", "transfer-encoding", "keep-alive");

	/** The memory overhead of each body part, in addition to its content. */
	private static final int PART_BYTES = 128;

	private final Exchange exchange;

	/** Whether the response must not have a body. */
	private final boolean headOnly;

	/** Parts of the request body that the exchange is not ready to receive yet. */
	private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>(0);

	private boolean bodyEnded;

	/**
	 * Whether the last part of a streamed response has been written. Some parts may still
	 * be waiting to be sent.
	 */
	private volatile boolean streamEnded;

	/** Bytes that were not sent yet. */
	private final AtomicInteger unsent = new AtomicInteger();

	EndpointStream(Http2Connection connection, int id, Http2Head head, HttpRoutes routes, HttpOptions options) {
		super(connection, id);
		this.headOnly = head.method().equals(HttpMethod.HEAD.name());
		Channel channel = connection.channel();
		this.exchange = new Exchange(channel, head(head), new RequestFilter(channel, routes, options.access()),
				account(), this);
	}

	private static HttpRequest head(Http2Head head) {
		String target = head.path().isEmpty() ? head.authority() : head.path();
		HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(head.method()), target);
		for (int i = 0; i < head.fieldCount(); i++) {
			HeaderField field = head.field(i);
			boolean replaced = field.name().equals("host") && !head.authority().isEmpty();
			if (field.name().charAt(0) != ':' && !replaced) {
				request.headers().add(field.name(), field.value());
			}
		}
		if (!head.authority().isEmpty()) {
			request.headers().set(HttpHeaderNames.HOST, head.authority());
		}
		return request;
	}

	/* The request. */

	@Override
	protected void onOpen() {
		this.exchange.begin();
	}

	@Override
	protected void onData(byte[] in, int from, int length) {
		addBody(Unpooled.wrappedBuffer(in, from, length));
	}

	@Override
	protected void onEnd() {
		this.bodyEnded = true;
		addBody(Unpooled.EMPTY_BUFFER);
	}

	private void addBody(ByteBuf part) {
		if (this.exchange.isBodyStreamed() || this.exchange.waitsForMemory()) {
			this.waiting.add(Unpooled.copiedBuffer(part));
			account().keep(PART_BYTES + part.readableBytes());
			onPartWanted();
		}
		else if (this.exchange.wantsPart()) {
			this.exchange.addBody(part, this.bodyEnded);

		}
	}

	@Override
	public void onPartWanted() {
		while (this.exchange.wantsPart() && !this.waiting.isEmpty()) {
			ByteBuf part = this.waiting.remove();
			account().keep(-PART_BYTES - part.readableBytes());
			this.exchange.addBody(part, this.bodyEnded && this.waiting.isEmpty());
		}

		updateWindow();
	}

	@Override
	protected boolean isReading() {
		return this.waiting.isEmpty() && !this.exchange.waitsForMemory();
	}

	@Override
	protected void onCancelled() {
		this.waiting.clear();
		this.exchange.close();
	}

	/* The response. */

	@Override
	public void sendContinue() {
		beginHeaders().status(100);
		sendHeaders();
	}

	@Override
	public void send(FullHttpResponse response) {
		sendHead(response);
		if (response.content().isReadable() && !this.headOnly) {
			send(new BodyPayload(response.content()));
		}
		finish();
	}

	@Override
	public HttpSink stream(HttpResponse head) {
		sendHead(head);
		return new Sink();
	}

	@Override
	public void refuse(@Nullable FullHttpResponse response) {
		if (response != null) {
			send(response);
		}
		else {
			reset(Http2Error.PROTOCOL_ERROR);
		}
	}

	private void sendHead(HttpResponse head) {
		HpackEncoder fields = beginHeaders();
		fields.status(head.status().code());
		for (Map.Entry<String, String> field : head.headers()) {
			String name = field.getKey().toLowerCase(Locale.ROOT);
			if (!HTTP1_HEADERS.contains(name)) {
				fields.add(name, field.getValue());
			}
		}
		sendHeaders();
	}

	@Override
	protected void onSent(int bytes) {
		int before = this.unsent.getAndAdd(-bytes);
		if (before >= WRITABLE_BYTES && before - bytes < WRITABLE_BYTES && !this.streamEnded) {
			this.exchange.ready();
		}
	}

	/** Sends a response in parts. May be called from any thread. */
	private final class Sink implements HttpSink {

		@Override
		public boolean isWritable() {
			return EndpointStream.this.unsent.get() < WRITABLE_BYTES;
		}

		@Override
		public void write(ByteString piece) {
			if (!piece.isEmpty()) {
				EndpointStream.this.unsent.addAndGet(piece.size());
				onEventLoop(() -> send(new BytesPayload(piece.toByteArray())));
			}
		}

		@Override
		public void end() {
			EndpointStream.this.streamEnded = true;
			onEventLoop(EndpointStream.this::finish);
		}

		private void onEventLoop(Runnable step) {
			if (isOver()) {
				return;
			}
			if (inEventLoop()) {
				step.run();
			}
			else if (connection().channel().isActive()) {
				connection().channel().eventLoop().execute(() -> onEventLoop(step));
			}
		}

	}

}
