package dev.kvserver.conformance.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

/** Converts messages to readable text. */
public final class Texts {

	private static final int MAX_CHARACTERS = 800;

	private Texts() {
	}

	/**
	 * Removes random spaces from alarms that Go has printed. Builds of its protobuf
	 * library differ in the number of spaces between two fields.
	 * @param text any text
	 * @return the text with one space
	 */
	public static String oneSpace(String text) {
		return text.replaceAll("(memberID:\\w+) +(alarm:)", "$1 $2");
	}

	/**
	 * Returns a message on one line, truncated if it is very long.
	 * @param message any message
	 * @return its fields
	 */
	public static String oneLine(Message message) {
		String text = TextFormat.printer().emittingSingleLine(true).printToString(message);
		return (text.length() <= MAX_CHARACTERS) ? text
				: text.substring(0, MAX_CHARACTERS) + "... (" + text.length() + " characters)";
	}

}
