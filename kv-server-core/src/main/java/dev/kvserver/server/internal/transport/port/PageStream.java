package dev.kvserver.server.internal.transport.port;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import dev.kvserver.server.internal.transport.http.HttpOptions;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http.SingleRequest;
import dev.kvserver.server.internal.transport.http2.HeaderField;
import dev.kvserver.server.internal.transport.http2.HpackEncoder;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Error;
import dev.kvserver.server.internal.transport.http2.Http2Head;
import dev.kvserver.server.internal.transport.http2.Http2Stream;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import org.jspecify.annotations.Nullable;

/**
 * A request over HTTP/2 that is not a gRPC call. It gets the same response as over
 * HTTP/1. Confined to the connection's event loop.
 */
final class PageStream extends Http2Stream implements SingleRequest.ResponseWriter {

	private static final int WRITABLE_BYTES = 64 << 10;

	/** Connection-specific headers, which HTTP/2 forbids. */
	private static final Set<String> OF_HTTP1 = Set.of("connection", "transfer-encoding", "keep-alive");

	/** Requests with less do not block others. */
	private static final int SMALL_BYTES = 16 << 10;

	private final SingleRequest request;

	/** The part of the body that waits, and is counted as memory of the connection. */
	private int unread;

	/** Bytes that were not sent yet. */
	private final AtomicInteger unsent = new AtomicInteger();

	PageStream(Http2Connection connection, int id, Http2Head head, HttpRoutes routes, HttpOptions options) {
		super(connection, id);
		this.request = new SingleRequest(connection.channel(), routes, options, head(head), this);
	}

	private static HttpRequest head(Http2Head head) {
		String target = head.path().isEmpty() ? head.authority() : head.path();
		HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(head.method()), target);
		for (int i = 0; i < head.fieldCount(); i++) {
			HeaderField field = head.field(i);
			if (field.name().charAt(0) != ':' && !field.name().equals("host")) {
				request.headers().add(field.name(), field.value());
			}
			else if (field.name().equals("host") && head.authority().isEmpty()) {
				request.headers().add(HttpHeaderNames.HOST, field.value());
			}
		}
		if (!head.authority().isEmpty()) {
			request.headers().set(HttpHeaderNames.HOST, head.authority());
		}
		return request;
	}

	@Override
	protected void onOpen() {
		this.request.begin();
	}

	@Override
	protected void onData(byte[] in, int from, int length) {
		this.request.body(Unpooled.wrappedBuffer(in, from, length), false);
		count();
	}

	@Override
	protected void onEnd() {
		this.request.body(Unpooled.EMPTY_BUFFER, true);
		count();
	}

	private void count() {
		if (!isOver()) {
			int now = this.request.unreadBytes();
			hold(now - this.unread);
			this.unread = now;
		}
	}

	@Override
	protected @Nullable Http2Error incomplete() {
		return (this.unread > SMALL_BYTES) ? Http2Error.ENHANCE_YOUR_CALM : null;
	}

	@Override
	protected boolean isReading() {
		return this.request.isReading();
	}

	@Override
	protected void onCancelled() {
		this.request.disconnected();
	}

	@Override
	protected void onSent(int bytes) {
		int before = this.unsent.getAndAdd(-bytes);
		if (before >= WRITABLE_BYTES && before - bytes < WRITABLE_BYTES) {
			this.request.ready();
		}
	}

	/* The response. */

	@Override
	public void head(HttpResponse reply) {
		HpackEncoder fields = beginHeaders();
		fields.status(reply.status().code());
		for (Map.Entry<String, String> field : reply.headers()) {
			String name = field.getKey().toLowerCase(Locale.ROOT);
			if (!OF_HTTP1.contains(name)) {
				fields.add(name, field.getValue());
			}
		}
		sendHeaders();
	}

	@Override
	public void body(ByteString piece) {
		if (!piece.isEmpty()) {
			this.unsent.addAndGet(piece.size());
			send(new BytesPayload(piece.toByteArray()));
		}
	}

	@Override
	public void end() {
		finish();
	}

	@Override
	public void requestMore() {
		count();
		updateWindow();
	}

	@Override
	public boolean isWritable() {
		return this.unsent.get() < WRITABLE_BYTES;
	}

}
