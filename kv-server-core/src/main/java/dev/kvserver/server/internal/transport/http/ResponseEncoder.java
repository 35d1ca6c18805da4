package dev.kvserver.server.internal.transport.http;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Date;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.extension.KvHttpResponse;

/**
 * Creates the HTTP messages for responses. The names of headers have the same case as in
 * Go. Thread-safe.
 */
final class ResponseEncoder {

	private static final AsciiString CONTENT_TYPE = AsciiString.of("Content-Type");

	private static final AsciiString CONTENT_LENGTH = AsciiString.of("Content-Length");

	private static final AsciiString TRANSFER_ENCODING = AsciiString.of("Transfer-Encoding");

	private static final AsciiString CONNECTION = AsciiString.of("Connection");

	private ResponseEncoder() {
	}

	/**
	 * Creates the head of a response with a streamed body.
	 * @param request the request
	 * @param reply the response
	 * @param origin the value of {@code Access-Control-Allow-Origin}, {@code null} for
	 * none
	 * @return the message
	 */
	static HttpResponse head(HttpRequest request, KvHttpResponse reply, @Nullable String origin) {
		HttpResponse response = new DefaultHttpResponse(version(request), HttpResponseStatus.valueOf(reply.status()));
		addHeaders(response.headers(), origin, reply);
		return response;
	}

	private static HttpVersion version(HttpRequest request) {
		return (request.protocolVersion().minorVersion() == 0) ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
	}

	private static void addHeaders(HttpHeaders headers, @Nullable String origin, KvHttpResponse reply) {
		if (origin != null) {
			headers.set("Access-Control-Allow-Headers", "accept, content-type, authorization");
			headers.set("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
			headers.set("Access-Control-Allow-Origin", origin);
		}
		reply.headers().forEach(headers::set);
		headers.set("Date", DateFormatter.format(Date.from(Instant.now())));
	}

	/**
	 * Adds the headers that only HTTP/1 has. A streamed body is sent in chunks, or up to
	 * the end of the connection for HTTP/1.0.
	 * @param response the response
	 * @param keepAlive whether the connection stays open
	 */
	static void addConnection(HttpResponse response, boolean keepAlive) {
		HttpHeaders headers = response.headers();
		boolean old = response.protocolVersion().minorVersion() == 0;
		if (!old && !(response instanceof FullHttpResponse)) {
			headers.set(TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
		}
		if (keepAlive && old) {
			headers.set(CONNECTION, HttpHeaderValues.KEEP_ALIVE);
		}
		if (!keepAlive && !old) {
			headers.set(CONNECTION, HttpHeaderValues.CLOSE);
		}
	}

	/**
	 * Creates the response to a well-formed request.
	 * @param request the request
	 * @param reply the response
	 * @param origin the value of {@code Access-Control-Allow-Origin}, {@code null} for
	 * none
	 * @return the message
	 */
	static FullHttpResponse complete(HttpRequest request, KvHttpResponse reply, @Nullable String origin) {
		ByteBuf body = request.method().equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : wrap(reply.body());
		FullHttpResponse response = new DefaultFullHttpResponse(version(request),
				HttpResponseStatus.valueOf(reply.status()), body);
		addHeaders(response.headers(), origin, reply);
		// In a 304 response, the length would describe the client's cached body.
		if (reply.status() != HttpResponseStatus.NOT_MODIFIED.code() && reply.stream() == null) {
			response.headers().setInt(CONTENT_LENGTH, reply.body().size());
		}
		return response;
	}

	/**
	 * Creates the response to a malformed request.
	 * @param refusal the reason
	 * @return the message
	 */
	static FullHttpResponse refusal(HeadCheck.Refusal refusal) {
		FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1,
				HttpResponseStatus.valueOf(refusal.status()), wrap(ByteString.copyFromUtf8(refusal.text())));
		HttpHeaders headers = response.headers();
		if (!refusal.text().isEmpty()) {
			headers.set(CONTENT_TYPE, "text/plain; charset=utf-8");
		}
		headers.setInt(CONTENT_LENGTH, refusal.text().length());
		return response;
	}

	/** A large body consists of pieces, which are not joined. */
	private static ByteBuf wrap(ByteString body) {
		return Unpooled.wrappedBuffer(body.asReadOnlyByteBufferList().toArray(ByteBuffer[]::new));
	}

}
