package dev.kvserver.server.internal.transport.port;

/** Formats text like Go, since the error messages are the same as those of etcd. */
final class GoText {

	private GoText() {
	}

	/** Quotes ASCII text like Go; other characters are escaped as bytes. */
	static String quoted(CharSequence text) {
		StringBuilder quoted = new StringBuilder("\"");
		for (int i = 0; i < text.length(); i++) {
			char next = text.charAt(i);
			if (next == '"' || next == '\\') {
				quoted.append('\\').append(next);
			}
			else if (next == '\t') {
				quoted.append("\\t");
			}
			else if (next < ' ' || next > '~') {
				quoted.append("\\x%02x".formatted((int) next));
			}
			else {
				quoted.append(next);
			}
		}
		return quoted.append('"').toString();
	}

}
