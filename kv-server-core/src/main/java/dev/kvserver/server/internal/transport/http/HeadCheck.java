package dev.kvserver.server.internal.transport.http;

import java.util.List;
import java.util.regex.Pattern;

import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import org.jspecify.annotations.Nullable;

/**
 * Checks the heads of requests before they are routed. The statuses and messages are the
 * same as in Go's HTTP server, except that a request with both {@code Content-Length} and
 * chunked encoding is rejected instead of repaired.
 */
final class HeadCheck {

	/**
	 * Closes the connection without a response, as etcd does for input that is not HTTP.
	 */
	static final Refusal SILENT = new Refusal(0, "");

	/** Any other malformed request. */
	static final Refusal BAD_REQUEST = new Refusal(400, "400 Bad Request");

	private static final Refusal NO_HOST = new Refusal(400, "400 Bad Request: missing required Host header");

	private static final Refusal BAD_HOST = new Refusal(400, "400 Bad Request: malformed Host header");

	private static final Refusal HEAD_TOO_LARGE = new Refusal(431, "431 Request Header Fields Too Large");

	private static final Refusal BAD_VERSION = new Refusal(505,
			"505 HTTP Version Not Supported: unsupported protocol version");

	private static final Refusal BAD_ENCODING = new Refusal(501, "Unsupported transfer encoding");

	private static final Refusal BAD_EXPECTATION = new Refusal(417, "");

	private static final Pattern HOST = Pattern.compile("[\\w!$%&'()*+,\\-.:;=\\[\\]~]*");

	private HeadCheck() {
	}

	/**
	 * Checks the head of a request.
	 * @param request the head
	 * @param first whether it is the connection's first
	 * @return why it is rejected, {@code null} if it is valid
	 */
	static @Nullable Refusal check(HttpRequest request, boolean first) {
		if (request.decoderResult().isFailure()) {
			return undecodable(request, first);
		}
		if (request.protocolVersion().majorVersion() != 1) {
			return first ? SILENT : BAD_VERSION;
		}
		Refusal refusal = checkEncoding(request);
		if (refusal == null) {
			refusal = checkHost(request);
		}
		if (refusal == null && hasUnknownExpectation(request)) {
			refusal = BAD_EXPECTATION;
		}
		return refusal;
	}

	private static Refusal undecodable(HttpRequest request, boolean first) {
		Throwable cause = request.decoderResult().cause();
		if (cause instanceof PrematureChannelClosureException) {
			return SILENT;
		}
		if (request instanceof RequestDecoder.NotHttp) {
			return first ? SILENT : BAD_REQUEST;
		}
		if (cause instanceof TooLongHttpHeaderException) {
			return HEAD_TOO_LARGE;
		}
		Refusal refusal = checkEncoding(request);
		return (refusal != null) ? refusal : BAD_REQUEST;
	}

	private static @Nullable Refusal checkEncoding(HttpRequest request) {
		List<String> encodings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
		if (encodings.isEmpty()) {
			return null;
		}
		if (request.protocolVersion().minorVersion() == 0) {
			return BAD_REQUEST;
		}
		boolean chunked = encodings.size() == 1 && HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encodings.get(0));
		return chunked ? null : BAD_ENCODING;
	}

	private static @Nullable Refusal checkHost(HttpRequest request) {
		List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
		if (hosts.isEmpty()) {
			return (request.protocolVersion().minorVersion() == 0) ? null : NO_HOST;
		}
		if (hosts.size() > 1) {
			return BAD_REQUEST;
		}
		return HOST.matcher(hosts.get(0)).matches() ? null : BAD_HOST;
	}

	private static boolean hasUnknownExpectation(HttpRequest request) {
		String expected = request.headers().get(HttpHeaderNames.EXPECT);
		return expected != null && !expected.isEmpty() && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expected);
	}

	/**
	 * A response that ends the connection.
	 *
	 * @param status the HTTP status, 0 to send no response
	 * @param text the whole body
	 */
	record Refusal(int status, String text) {

		boolean isSilent() {
			return this.status == 0;
		}

	}

}
