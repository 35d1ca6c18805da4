package dev.kvserver.v2.internal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.base.Splitter;
import com.google.common.primitives.UnsignedLongs;
import com.google.gson.JsonPrimitive;
import dev.kvserver.server.extension.KvHttpRequest;

/**
 * The parameters of a request, as Go's {@code ParseForm} reads them. The first value of a
 * name counts, and the body precedes the query.
 */
final class Form {

	private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2}).{0,2}", Pattern.DOTALL);

	/** The limit of Go. */
	private static final int MAX_PARAMETERS = 10_000;

	private final Map<String, String> values = new HashMap<>();

	Form(KvHttpRequest request) {
		if (List.of("PUT", "POST").contains(request.method())
				&& type(request).equals("application/x-www-form-urlencoded")) {
			add(KeyLayout.text(request.body()));
		}
		int mark = request.target().indexOf('?');
		add((mark >= 0) ? request.target().substring(mark + 1) : "");
	}

	static String type(KvHttpRequest request) {
		return request.header("content-type").split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
	}

	private void add(String pairs) {
		if (pairs.indexOf(';') >= 0) {
			throw V2Error.INVALID_FORM.of("invalid semicolon separator in query", 0);
		}
		for (String pair : Splitter.on('&').omitEmptyStrings().split(pairs)) {
			String[] parts = pair.split("=", 2);
			this.values.putIfAbsent(decode(parts[0]), (parts.length > 1) ? decode(parts[1]) : "");
			if (this.values.size() > MAX_PARAMETERS) {
				throw V2Error.INVALID_FORM.of("number of URL query parameters exceeded limit", 0);
			}
		}
	}

	static String decode(String text) {
		Matcher bad = BAD_ESCAPE.matcher(text);
		if (bad.find()) {
			throw V2Error.INVALID_FORM.of("invalid URL escape " + new JsonPrimitive(bad.group()), 0);
		}
		return URLDecoder.decode(text, StandardCharsets.ISO_8859_1);
	}

	boolean has(String name) {
		return this.values.containsKey(name);
	}

	String text(String name) {
		return this.values.getOrDefault(name, "");
	}

	boolean flag(String name) {
		return flag(name, '"' + name + '"');
	}

	boolean flag(String name, String nameInError) {
		return switch (this.values.getOrDefault(name, "0")) {
			case "1", "t", "T", "true", "True", "TRUE" -> true;
			case "0", "f", "F", "false", "False", "FALSE" -> false;
			default -> throw V2Error.INVALID_FIELD.of("invalid value for " + nameInError, 0);
		};
	}

	/** An unsigned number of 64 bits; 0 if it is absent. */
	long number(String name, V2Error error) {
		try {
			return UnsignedLongs.parseUnsignedLong(this.values.getOrDefault(name, "0"));
		}
		catch (NumberFormatException ex) {
			throw error.of("invalid value for \"" + name + '"', 0);
		}
	}

}
