package dev.kvserver.server.internal.transport.port;

import java.util.regex.Pattern;

import dev.kvserver.server.internal.shared.flags.GoText;

/** Quotes header fields in error messages, so that the messages match etcd's. */
final class HeaderText {

	private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

	private HeaderText() {
	}

	/** Quotes text in which each character stands for a byte. Escapes non-ASCII bytes. */
	static String quoted(String text) {
		return NOT_ASCII.matcher(GoText.quote(text))
			.replaceAll((found) -> "\\\\x%02x".formatted((int) found.group().charAt(0)));
	}

}
