package dev.kvserver.server.internal.transport.http;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.google.common.hash.Hashing;
import dev.kvserver.server.extension.KvHttpResponse;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import org.jspecify.annotations.Nullable;

/**
 * A request to switch to WebSocket (RFC 6455). Its errors and the headers that it passes
 * on are the same as for the proxy in front of etcd's gateway (etcd-contract section 4.2,
 * WebSocket). It also passes on tracing headers.
 */
final class WebSocketUpgrade {

	/** The response to a client that sends a body with its request. */
	static final KvHttpResponse TOO_EARLY = KvHttpResponse.error(400, "Bad Request");

	private static final String PROTOCOL = "Sec-WebSocket-Protocol";

	private static final String VERSION = "13";

	private static final String TOKEN_COOKIE = "token";

	/** Appended to the client's key before it is hashed: RFC 6455, section 1.3. */
	private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

	private static final int KEY_BYTES = 16;

	private final HttpRequest request;

	WebSocketUpgrade(HttpRequest request) {
		this.request = request;
	}

	static boolean isRequested(HttpRequest request) {
		HttpHeaders headers = request.headers();
		return headers.containsValue(HttpHeaderNames.CONNECTION, "upgrade", true)
				&& headers.containsValue(HttpHeaderNames.UPGRADE, "websocket", true);
	}

	/** The response if the request is invalid, {@code null} if it is valid. */
	@Nullable KvHttpResponse refusal() {
		if (!this.request.method().equals(HttpMethod.GET)) {
			return refuse(405, "Method Not Allowed");
		}
		boolean current = this.request.headers().containsValue(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION, false);
		return (current && hasKey()) ? null : refuse(400, "Bad Request");
	}

	private static KvHttpResponse refuse(int status, String text) {
		return KvHttpResponse.error(status, text).with("Sec-Websocket-Version", VERSION);
	}

	private boolean hasKey() {
		try {
			return Base64.getDecoder().decode(key()).length == KEY_BYTES;
		}
		catch (IllegalArgumentException ex) {
			return false;
		}
	}

	private String key() {
		return this.request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_KEY, "");
	}

	/** The response that completes the upgrade. */
	FullHttpResponse response() {
		FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1,
				HttpResponseStatus.SWITCHING_PROTOCOLS, Unpooled.EMPTY_BUFFER);
		response.headers()
			.set("Upgrade", "websocket")
			.set("Connection", "Upgrade")
			.set("Sec-WebSocket-Accept", accept(key()));
		if (this.request.headers().get(PROTOCOL, "").startsWith("Bearer")) {
			response.headers().set(PROTOCOL, "Bearer");
		}
		return response;
	}

	@SuppressWarnings("deprecation") // the protocol requires SHA-1
	private static String accept(String key) {
		byte[] hash = Hashing.sha1().hashString(key + KEY_SUFFIX, StandardCharsets.ISO_8859_1).asBytes();
		return Base64.getEncoder().encodeToString(hash);
	}

	/**
	 * The headers for the call. They can include a token, since browsers cannot set an
	 * Authorization header.
	 */
	Map<String, List<String>> headers() {
		Map<String, List<String>> headers = new LinkedHashMap<>();
		for (String name : List.of("origin", "referer")) {
			if (this.request.headers().contains(name)) {
				headers.put(name, List.of(this.request.headers().get(name)));
			}
		}
		for (String name : TraceHeaders.NAMES) {
			if (this.request.headers().contains(name)) {
				headers.put(name, List.of(String.join(",", this.request.headers().getAll(name))));
			}
		}
		String authorization = authorization();
		if (authorization != null) {
			headers.put("authorization", List.of(authorization));
		}
		return headers;
	}

	@Nullable String authorization() {
		String cookies = String.join("; ", this.request.headers().getAll(HttpHeaderNames.COOKIE));
		for (Cookie cookie : ServerCookieDecoder.LAX.decodeAll(cookies)) {
			if (cookie.name().equals(TOKEN_COOKIE)) {
				return "Bearer " + cookie.value();
			}
		}
		String[] protocol = this.request.headers().get(PROTOCOL, "").split(",", -1);
		return (protocol.length > 1) ? protocol[0].strip() + ' ' + protocol[1].strip() : null;
	}

}
