package dev.kvserver.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

import org.jspecify.annotations.Nullable;

/**
 * The address of a server.
 *
 * @param host a host name or an IP address, IPv6 without brackets
 * @param port from 1 to 65,535
 * @param secure whether to use TLS, {@code null} if there is no scheme
 */
record Endpoint(String host, int port, @Nullable Boolean secure) {

	private static final int PORT_DEFAULT = 2379;

	private static final int PORT_MAX = 65_535;

	/**
	 * Parses {@code host} or {@code host:port}, with an optional {@code http://} or
	 * {@code https://}.
	 * @throws IllegalArgumentException if the text has another form
	 */
	static Endpoint parse(String text) {
		int scheme = text.indexOf("://");
		Boolean secure = (scheme < 0) ? null : isSecure(text.substring(0, scheme), text);
		String rest = (scheme < 0) ? text : text.substring(scheme + "://".length());
		// Docker Compose has host names with underscores, which are invalid in a URI.
		URI uri = uri(text, rest.replace('_', '-'));
		String host = uri.getHost();
		int port = (uri.getPort() < 0) ? PORT_DEFAULT : uri.getPort();
		boolean more = !uri.getPath().isEmpty() && !uri.getPath().equals("/");
		if (host == null || more || uri.getUserInfo() != null || port == 0 || port > PORT_MAX) {
			throw invalid(text);
		}
		return new Endpoint(
				host.startsWith("[") ? host.substring(1, host.length() - 1) : rest.substring(0, host.length()), port,
				secure);
	}

	private static boolean isSecure(String scheme, String text) {
		return switch (scheme.toLowerCase(Locale.ROOT)) {
			case "http" -> false;
			case "https" -> true;
			default -> throw invalid(text);
		};
	}

	private static URI uri(String text, String rest) {
		try {
			return new URI("http://" + rest);
		}
		catch (URISyntaxException ex) {
			throw invalid(text);
		}
	}

	private static IllegalArgumentException invalid(String text) {
		return new IllegalArgumentException(
				"'" + text + "' is not an endpoint (expected: host:port, http://host:port or https://host:port)");
	}

	/** The host and the port as in a URL. */
	String authority() {
		return (this.host.contains(":") ? "[" + this.host + "]" : this.host) + ":" + this.port;
	}

}
