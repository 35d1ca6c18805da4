package dev.kvserver.server.internal.transport.gateway;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

/**
 * Converts responses to JSON. The result is written as bytes, since a string would need
 * much more memory for a large response.
 */
final class JsonText implements Appendable {

	private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
		.preservingProtoFieldNames()
		.omittingInsignificantWhitespace();

	/**
	 * Matches any JSON escape. The group captures the hex digits of the escapes that only
	 * HTML and old JavaScript need.
	 */
	private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(002[67]|003[c-e]|202[89])|.)");

	/**
	 * The limit for one write, since the writer copies its input into an array of twice
	 * the size.
	 */
	private static final int MAX_CHARS = 8 << 10;

	/**
	 * The output is collected in pieces of this size, since a growing buffer would need
	 * several times the size of a large response.
	 */
	private static final int PIECE_BYTES = 128 << 10;

	private final ByteString.Output piece = ByteString.newOutput();

	private final Writer writer = new OutputStreamWriter(this.piece, StandardCharsets.UTF_8);

	private ByteString earlier = ByteString.EMPTY;

	private JsonText() {
	}

	/** Converts a message, and adds a text before and after it. */
	static ByteString of(String before, Message message, String after) {
		JsonText json = new JsonText();
		try (Writer writer = json.writer) {
			writer.write(before);
			PRINTER.appendTo(message, json);
			writer.write(after);
		}
		catch (IOException ex) {
			throw new IllegalStateException(message.getDescriptorForType().getFullName(), ex);
		}
		return json.bytes();
	}

	/** Protobuf appends each value in one call, so an escape is never split. */
	@Override
	public Appendable append(CharSequence text) throws IOException {
		String json = text.toString();
		String plain = json.contains("\\u") ? ESCAPE.matcher(json).replaceAll(JsonText::plain) : json;
		for (int at = 0; at < plain.length(); at += MAX_CHARS) {
			this.writer.write(plain, at, Math.min(MAX_CHARS, plain.length() - at));
			if (this.piece.size() >= PIECE_BYTES) {
				this.earlier = bytes();
				this.piece.reset();
			}
		}
		return this;
	}

	private ByteString bytes() {
		return this.earlier.concat(this.piece.toByteString());
	}

	private static String plain(MatchResult escape) {
		String digits = escape.group(1);
		return (digits != null) ? Character.toString(Integer.parseInt(digits, 16))
				: Matcher.quoteReplacement(escape.group());
	}

	@Override
	public Appendable append(CharSequence text, int start, int end) throws IOException {
		return append(text.subSequence(start, end));
	}

	@Override
	public Appendable append(char letter) throws IOException {
		this.writer.write(letter);
		return this;
	}

}
