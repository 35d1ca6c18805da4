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

	static final int BYTES_MAX = 512;

	/** What an exception and its root cause share. */
	private static final int EXCEPTIONS_BYTES_MAX = 360;

	private static final int INSTANCE_BYTES_MAX = 100;

	private static final Pattern LAYOUT = Pattern.compile("time=(\\d{1,15})\ninstance=([^\n]*)\n\n");

	/** Names an exception, its root cause, and where that was thrown. */
	static String describe(Throwable failure, boolean withMessages) {
		List<Throwable> chain = new ArrayList<>(List.of(failure));
		for (Throwable cause = failure.getCause(); cause != null && !chain.contains(cause); cause = cause.getCause()) {
			chain.add(cause);
		}
		Throwable root = chain.get(chain.size() - 1);
		List<Throwable> named = (chain.size() > 1) ? List.of(failure, root) : chain;
		return named.stream()
			.map((each) -> withMessages ? each.toString() : each.getClass().getName())
			.map((text) -> line(text, EXCEPTIONS_BYTES_MAX / named.size()))
			.collect(Collectors.joining("\nCaused by: "))
				+ Stream.of(root.getStackTrace()).findFirst().map((frame) -> "\n\tat " + frame).orElse("");
	}

	private static String line(String text, int bytesMax) {
		return cut(text, bytesMax).toStringUtf8().replaceAll("\\R", " ");
	}

	ByteString encode() {
		String head = "time=" + this.time.toEpochMilli() + "\ninstance=" + line(this.instance, INSTANCE_BYTES_MAX);
		return cut(head + "\n\n" + this.reason, BYTES_MAX);
	}

	/** Cuts a text after the last character that fits. */
	private static ByteString cut(String text, int bytesMax) {
		ByteBuffer bytes = ByteBuffer.allocate(bytesMax);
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
