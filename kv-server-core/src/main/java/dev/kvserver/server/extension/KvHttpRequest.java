package dev.kvserver.server.extension;

import java.net.SocketAddress;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import org.jspecify.annotations.Nullable;

/** A decoded HTTP request. Applications do not implement this interface. */
public interface KvHttpRequest {

	/**
	 * Creates a complete request for testing a handler. The request has no remote
	 * address, and {@link #target()} returns the path.
	 * @param method the method, as sent by the client
	 * @param path the path, percent-decoded, starting with '/'
	 * @param parameters the query parameters, decoded, in order
	 * @param headers the headers, by name in lower case, in order
	 * @param body the body, may be empty
	 * @return the request
	 */
	static KvHttpRequest of(String method, String path, Map<String, List<String>> parameters,
			Map<String, List<String>> headers, ByteString body) {
		return new ReceivedRequest(method, path, parameters, headers, body);
	}

	/** The method, as sent by the client. */
	String method();

	/** The path, percent-decoded, starting with '/'. */
	String path();

	/** The decoded query parameters by name, in order. */
	Map<String, List<String>> parameters();

	/** The headers by lower-case name, in order. */
	Map<String, List<String>> headers();

	/** The body; empty if there is none, or the handler accepts none. */
	ByteString body();

	/** The remote address, {@code null} if unknown. */
	@Nullable SocketAddress remoteAddress();

	/**
	 * The path and the query exactly as the client sent them. Each character represents
	 * one byte.
	 */
	String target();

	/**
	 * All values of a parameter.
	 * @param name its name
	 * @return the values in order, empty if it is absent
	 */
	default List<String> parameterValues(String name) {
		return parameters().getOrDefault(name, List.of());
	}

	/**
	 * The first value of a header.
	 * @param name its name in lower case
	 * @return the value, empty if it is absent
	 */
	default String header(String name) {
		List<String> values = headers().getOrDefault(name, List.of());
		return values.isEmpty() ? "" : values.get(0);
	}

	/**
	 * The first value of a parameter.
	 * @param name its name
	 * @return the value, empty if it is absent
	 */
	default String parameter(String name) {
		List<String> values = parameterValues(name);
		return values.isEmpty() ? "" : values.get(0);
	}

}
