package dev.kvserver.server.extension;

import java.net.SocketAddress;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvSpi;
import dev.kvserver.server.internal.shared.extension.HttpBody;
import org.jspecify.annotations.Nullable;

/**
 * A decoded request.
 *
 * @param method the method, as sent by the client
 * @param path the path, percent-decoded, starting with '/'
 * @param parameters the decoded query parameters by name, in order
 * @param headers the headers by lower-case name, in order
 * @param body the body; empty if there is none, the route accepts none, or the handler
 * reads {@code content}
 * @param content the same body, to be read while it arrives
 * @param client the remote address, {@code null} if unknown
 * @param target the path and the query as the client has sent them, with one character
 * for each byte
 */
public record KvHttpRequest(String method, String path, Map<String, List<String>> parameters,
		Map<String, List<String>> headers, ByteString body, @KvSpi HttpBody content, @Nullable SocketAddress client,
		String target) {

	/** Is not API, so that a request can get further components. */
	@KvSpi
	public KvHttpRequest {
	}

	/**
	 * Creates a complete request without a remote address, whose target is its path.
	 * @param method the method, as sent by the client
	 * @param path the path, percent-decoded, starting with '/'
	 * @param parameters the query parameters, decoded, in order
	 * @param headers the headers, by name in lower case, in order
	 * @param body the body, may be empty
	 */
	public KvHttpRequest(String method, String path, Map<String, List<String>> parameters,
			Map<String, List<String>> headers, ByteString body) {
		this(method, path, parameters, headers, body, HttpBody.of(body), null, path);
	}

	/** The same request without a body. */
	public KvHttpRequest withoutBody() {
		return new KvHttpRequest(this.method, this.path, this.parameters, this.headers, ByteString.EMPTY,
				HttpBody.of(ByteString.EMPTY), this.client, this.target);
	}

	/**
	 * All values of a parameter.
	 * @param name its name
	 * @return the values in order, empty if it is absent
	 */
	public List<String> all(String name) {
		return this.parameters.getOrDefault(name, List.of());
	}

	/**
	 * The first value of a header.
	 * @param name its name in lower case
	 * @return the value, empty if it is absent
	 */
	public String header(String name) {
		List<String> values = this.headers.getOrDefault(name, List.of());
		return values.isEmpty() ? "" : values.get(0);
	}

	/**
	 * The first value of a parameter.
	 * @param name its name
	 * @return the value, empty if it is absent
	 */
	public String first(String name) {
		List<String> values = all(name);
		return values.isEmpty() ? "" : values.get(0);
	}

}
