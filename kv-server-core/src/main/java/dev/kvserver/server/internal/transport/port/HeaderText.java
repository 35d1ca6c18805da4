package dev.kvserver.server.internal.transport.port;

import java.util.regex.Pattern;

import dev.kvserver.server.internal.shared.flags.GoText;

/** Quotes header fields in error messages, which are the same as those of etcd. */
final class HeaderText {

	private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

	private HeaderText() {
	}

	/** Each character stands for a byte. Those that are not ASCII are escaped. */
	static String quoted(String text) {
		return NOT_ASCII.matcher(GoText.quote(text))
			.replaceAll((found) -> "\\\\x%02x".formatted((int) found.group().charAt(0)));
	}

}
