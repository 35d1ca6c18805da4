package dev.kvserver.client.queue;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Why an item was given up. It has a key of its own, since the item may fill a whole
 * request, and other clients expect nothing but the item in its key.
 */
record FailureReason(Instant time, String instance, String reason) implements KvQueue.Failure {

	static final int BYTES_MAX = 4096;

	private static final int CAUSES_MAX = 6;

	/** A long message must leave room for the causes. */
	private static final int LINE_CHARS_MAX = 500;

	private static final Pattern LAYOUT = Pattern.compile("time=(\\d{1,15})\ninstance=([^\n]*)\n\n");

	/** Lists an exception and its causes, followed by the stack of the last cause. */
	static String describe(Throwable failure, boolean withMessages) {
		List<Throwable> chain = new ArrayList<>(List.of(failure));
		for (Throwable cause = failure.getCause(); cause != null && !chain.contains(cause); cause = cause.getCause()) {
			chain.add(cause);
		}
		Throwable root = chain.get(chain.size() - 1);
		if (chain.size() > CAUSES_MAX) {
			chain.subList(CAUSES_MAX - 1, chain.size() - 1).clear();
		}
		return chain.stream()
			.map((each) -> line(withMessages ? each.toString() : each.getClass().getName()))
			.collect(Collectors.joining("\nCaused by: "))
				+ Stream.of(root.getStackTrace()).map((frame) -> "\n\tat " + frame).collect(Collectors.joining());
	}

	private static String line(String text) {
		return ((text.length() > LINE_CHARS_MAX) ? text.substring(0, LINE_CHARS_MAX) + "..." : text).replaceAll("\\R",
				" ");
	}

	/** Cuts the text after the last character that fits. */
	ByteString encode() {
		String text = "time=" + this.time.toEpochMilli() + "\ninstance=" + line(this.instance) + "\n\n" + this.reason;
		ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
		StandardCharsets.UTF_8.newEncoder()
			.onMalformedInput(CodingErrorAction.REPLACE)
			.encode(CharBuffer.wrap(text), bytes, true);
		return ByteString.copyFrom(bytes.flip());
	}

	/** Returns {@code null} for the value of a stranger. */
	static @Nullable FailureReason decode(ByteString value) {
		String text = value.substring(0, Math.min(value.size(), BYTES_MAX)).toStringUtf8();
		Matcher head = LAYOUT.matcher(text);
		return head.lookingAt() ? new FailureReason(Instant.ofEpochMilli(Long.parseLong(head.group(1))), head.group(2),
				text.substring(head.end())) : null;
	}

}
