package dev.kvserver.client.internal.endpoint;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The address of a server.
 *
 * @param host a host name or an IP address, IPv6 without brackets
 * @param port from 1 to 65,535
 * @param secure whether to use TLS, {@code null} if there is no scheme
 */
public record Endpoint(String host, int port, @Nullable Boolean secure) {

	private static final int PORT_DEFAULT = 2379;

	private static final int MAX_PORT = 65_535;

	/**
	 * An IPv6 address with an optional zone, or a name, and an optional port. {@code URI}
	 * is not used, since it rejects some resolvable names, such as Docker Compose names
	 * with underscores.
	 */
	private static final Pattern ADDRESS = Pattern
		.compile("(?:\\[([\\p{XDigit}.]*:[\\p{XDigit}:.]+(?:%[\\w.]+)?)]|([\\w.-]+))(?::(\\d{1,5})?)?/?");

	/**
	 * Parses {@code host} or {@code host:port}, with an optional {@code http://} or
	 * {@code https://}.
	 * @throws IllegalArgumentException if the text has another form
	 */
	public static Endpoint parse(String text) {
		int scheme = text.indexOf("://");
		Boolean secure = (scheme < 0) ? null : isSecure(text.substring(0, scheme), text);
		String rest = (scheme < 0) ? text : text.substring(scheme + "://".length());
		Matcher address = ADDRESS.matcher(rest);
		if (!address.matches()) {
			throw invalid(text);
		}
		int port = (address.group(3) != null) ? Integer.parseInt(address.group(3)) : PORT_DEFAULT;
		if (port == 0 || port > MAX_PORT) {
			throw invalid(text);
		}
		String host = (address.group(1) != null) ? address.group(1) : address.group(2);
		// Only a URL escapes the percent sign before a zone.
		return new Endpoint((scheme < 0) ? host : host.replace("%25", "%"), port, secure);
	}

	private static boolean isSecure(String scheme, String text) {
		return switch (scheme.toLowerCase(Locale.ROOT)) {
			case "http" -> false;
			case "https" -> true;
			default -> throw invalid(text);
		};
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
