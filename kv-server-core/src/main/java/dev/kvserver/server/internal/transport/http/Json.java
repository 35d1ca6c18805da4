package dev.kvserver.server.internal.transport.http;

import com.google.gson.JsonPrimitive;

/**
 * Writes JSON like Go, since clients of etcd compare the output byte for byte.
 */
public final class Json {

	private Json() {
	}

	/**
	 * A JSON string. Like Go, escapes characters that are special in HTML or JavaScript.
	 * @param text any text
	 * @return the text, escaped, in quotes
	 */
	public static String quote(String text) {
		return new JsonPrimitive(text).toString()
			.replace("<", "\\u003c")
			.replace(">", "\\u003e")
			.replace("&", "\\u0026");
	}

}
