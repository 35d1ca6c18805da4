package dev.kvserver.server.internal.transport.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * The target of a request.
 *
 * @param escapedPath the path as it was sent, starting with '/'
 * @param path the same, percent-decoded
 * @param query what follows the first '?', as it was sent; empty if there is none
 */
record RequestTarget(String escapedPath, String path, String query) {

	/** Further parameters are ignored. */
	private static final int MAX_PARAMETERS = 256;

	/**
	 * Reads the target of a request line. Targets for the whole server, which only
	 * OPTIONS and CONNECT allow, get a path that no route has. CONNECT with a path is
	 * read like any other method.
	 * @param head the request's head
	 * @return the target, or {@code null} if it is malformed
	 */
	static @Nullable RequestTarget of(HttpRequest head) {
		boolean server = (head.method().equals(HttpMethod.CONNECT) && !head.uri().startsWith("/"))
				|| (head.method().equals(HttpMethod.OPTIONS) && head.uri().equals("*"));
		return server ? new RequestTarget("*", "*", "") : parse(head.uri());
	}

	/**
	 * Reads a target in origin form or in absolute form.
	 * @param uri the target as it was sent
	 * @return the target, or {@code null} if it is malformed
	 */
	static @Nullable RequestTarget parse(String uri) {
		String rest = withoutAuthority(uri);
		int mark = rest.indexOf('?');
		String escaped = (mark < 0) ? rest : rest.substring(0, mark);
		String path = decode(escaped, false);
		if (!escaped.startsWith("/") || path == null) {
			return null;
		}
		return new RequestTarget(escaped, path, (mark < 0) ? "" : rest.substring(mark + 1));
	}

	/**
	 * The path to which Go's router redirects: without empty segments, "." and "..".
	 * @return the cleaned escaped path with the query, or {@code null} if the path is
	 * clean
	 */
	@Nullable String redirect() {
		if (this.path.equals("*")) {
			return null;
		}
		String clean = clean(this.escapedPath);
		if (clean.equals(this.escapedPath)) {
			return null;
		}
		return this.query.isEmpty() ? clean : clean + '?' + this.query;
	}

	/**
	 * The path by which routes are found. As in Go, encoded slashes stay encoded.
	 * Otherwise {@code /debug%2Fvars} would pass a proxy that blocks {@code /debug/}.
	 * @return the decoded path, except for its encoded slashes
	 */
	String routed() {
		boolean encoded = this.escapedPath.contains("%2F") || this.escapedPath.contains("%2f");
		return encoded ? String.valueOf(decode(this.escapedPath.replaceAll("%2[Ff]", "%252F"), false)) : this.path;
	}

	/** The path and the query as they were sent. */
	String text() {
		return this.query.isEmpty() ? this.escapedPath : this.escapedPath + '?' + this.query;
	}

	/**
	 * The target with a slash at the end of the path.
	 * @return the escaped path with a slash at its end, and the query
	 */
	String withSlash() {
		return this.escapedPath + (this.query.isEmpty() ? "/" : "/?" + this.query);
	}

	/**
	 * The parameters of the query, without malformed ones.
	 * @return the values by name
	 */
	Map<String, List<String>> parameters() {
		Map<String, List<String>> parameters = new LinkedHashMap<>();
		if (this.query.isEmpty()) {
			return parameters;
		}
		String[] pairs = this.query.split("&", MAX_PARAMETERS + 1);
		for (int i = 0; i < Math.min(pairs.length, MAX_PARAMETERS); i++) {
			String pair = pairs[i];
			int equals = pair.indexOf('=');
			String name = decode((equals < 0) ? pair : pair.substring(0, equals), true);
			String value = decode((equals < 0) ? "" : pair.substring(equals + 1), true);
			// As in Go, a semicolon makes a parameter invalid.
			if (name != null && value != null && !pair.isEmpty() && pair.indexOf(';') < 0) {
				parameters.computeIfAbsent(name, (absent) -> new ArrayList<>()).add(value);
			}
		}
		return parameters;
	}

	private static boolean isAbsolute(String uri) {
		return uri.regionMatches(true, 0, "http://", 0, 7) || uri.regionMatches(true, 0, "https://", 0, 8);
	}

	/** The authority of a target in absolute form, {@code null} for another form. */
	static @Nullable String authority(String uri) {
		if (!isAbsolute(uri)) {
			return null;
		}
		int begin = uri.indexOf("//") + 2;
		int end = begin;
		while (end < uri.length() && uri.charAt(end) != '/' && uri.charAt(end) != '?') {
			end++;
		}
		return uri.substring(begin, end);
	}

	private static String withoutAuthority(String uri) {
		String authority = authority(uri);
		if (authority == null) {
			return uri;
		}
		String rest = uri.substring(uri.indexOf("//") + 2 + authority.length());
		return rest.startsWith("/") ? rest : '/' + rest;
	}

	private static String clean(String path) {
		Deque<String> segments = new ArrayDeque<>();
		for (String segment : path.split("/", -1)) {
			if (segment.equals("..")) {
				segments.pollLast();
			}
			else if (!segment.isEmpty() && !segment.equals(".")) {
				segments.addLast(segment);
			}
		}
		String clean = '/' + String.join("/", segments);
		return (path.endsWith("/") && !segments.isEmpty()) ? clean + '/' : clean;
	}

	/** Decodes percent-encoding. A '+' stands for a space only in a query. */
	private static @Nullable String decode(String text, boolean query) {
		if (text.indexOf('%') < 0 && text.indexOf('+') < 0) {
			return text;
		}
		try {
			return URLDecoder.decode(query ? text : text.replace("+", "%2B"), StandardCharsets.UTF_8);
		}
		catch (IllegalArgumentException ex) {
			return null;
		}
	}

}
