package dev.kvserver.server.extension;

import java.util.LinkedHashMap;
import java.util.Map;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A response. Length, date, connection and CORS headers are added when it is written.
 *
 * @param status the HTTP status
 * @param headers the headers in the order in which they are sent
 * @param body the body, may be empty; not sent in response to HEAD
 * @param stream sends the body in parts; {@code null} to send {@code body}
 */
public record KvHttpResponse(int status, Map<String, String> headers, ByteString body, @Nullable HttpStream stream) {

	private static final String PLAIN = "text/plain; charset=utf-8";

	/**
	 * Creates a response with a complete body.
	 * @param status the HTTP status
	 * @param headers the headers in the order in which they are sent
	 * @param body the body, may be empty
	 */
	public KvHttpResponse(int status, Map<String, String> headers, ByteString body) {
		this(status, headers, body, null);
	}

	/**
	 * JSON with status 200.
	 * @param body the JSON text
	 * @return the response
	 */
	public static KvHttpResponse json(String body) {
		return new KvHttpResponse(200, Map.of("Content-Type", "application/json"), ByteString.copyFromUtf8(body));
	}

	/**
	 * Plain text.
	 * @param status the HTTP status
	 * @param body the text
	 * @return the response
	 */
	public static KvHttpResponse text(int status, String body) {
		return new KvHttpResponse(status, Map.of("Content-Type", PLAIN), ByteString.copyFromUtf8(body));
	}

	/**
	 * An error in the format of Go's HTTP server: plain text that ends with a newline. A
	 * header tells browsers not to guess a different content type.
	 * @param status the HTTP status
	 * @param text the text without newline
	 * @return the response
	 */
	public static KvHttpResponse error(int status, String text) {
		return new KvHttpResponse(status, Map.of("Content-Type", PLAIN, "X-Content-Type-Options", "nosniff"),
				ByteString.copyFromUtf8(text + '\n'));
	}

	/** This response with an additional header. */
	public KvHttpResponse with(String name, String value) {
		Map<String, String> more = new LinkedHashMap<>(this.headers);
		more.put(name, value);
		return new KvHttpResponse(this.status, more, this.body, this.stream);
	}

}
