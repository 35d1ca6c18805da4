package dev.kvserver.conformance.attack;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** HTTP/2 frames (RFC 9113) as bytes, valid or invalid. */
final class Frames {

	static final int DATA = 0;

	static final int HEADERS = 1;

	static final int PRIORITY = 2;

	static final int RST_STREAM = 3;

	static final int SETTINGS = 4;

	static final int PING = 6;

	static final int GOAWAY = 7;

	static final int WINDOW_UPDATE = 8;

	static final int CONTINUATION = 9;

	static final int END_STREAM = 1;

	static final int ACK = 1;

	static final int END_HEADERS = 4;

	static final byte[] CANCEL = { 0, 0, 0, 8 };

	static final int MAX_PAYLOAD_BYTES = 1 << 14;

	private static final int HEAD_BYTES = 9;

	private static final int MAX_LITERAL_PREFIX = 127;

	private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

	/** The preface of a connection. */
	static Frames preface() {
		Frames frames = new Frames();
		frames.bytes.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
		return frames.add(SETTINGS, 0, 0);
	}

	Frames add(int type, int flags, int stream, byte... payload) {
		this.bytes.writeBytes(ByteBuffer.allocate(HEAD_BYTES + payload.length)
			.putShort((short) (payload.length >> 8))
			.put((byte) payload.length)
			.put((byte) type)
			.put((byte) flags)
			.putInt(stream)
			.put(payload)
			.array());
		return this;
	}

	/** The headers of a gRPC call, without the end of the stream. */
	Frames call(int stream, String path, String... more) {
		return add(HEADERS, END_HEADERS, stream, head(path, more));
	}

	/** A header block in frames of the default maximum size. */
	Frames headers(int stream, byte[] block, boolean complete) {
		for (int from = 0; from < block.length; from += MAX_PAYLOAD_BYTES) {
			int to = Math.min(block.length, from + MAX_PAYLOAD_BYTES);
			add((from == 0) ? HEADERS : CONTINUATION, (complete && to == block.length) ? END_HEADERS : 0, stream,
					Arrays.copyOfRange(block, from, to));
		}
		return this;
	}

	/** A message of a call, in frames of the default maximum size. */
	Frames message(int stream, boolean compressed, byte[] message) {
		byte[] delimited = delimited(message);
		delimited[0] = (byte) (compressed ? 1 : 0);
		for (int from = 0; from < delimited.length; from += MAX_PAYLOAD_BYTES) {
			int to = Math.min(delimited.length, from + MAX_PAYLOAD_BYTES);
			add(DATA, (to == delimited.length) ? END_STREAM : 0, stream, Arrays.copyOfRange(delimited, from, to));
		}
		return this;
	}

	/** An uncompressed message with its length prefix. */
	static byte[] delimited(byte[] message) {
		return ByteBuffer.allocate(5 + message.length).put((byte) 0).putInt(message.length).put(message).array();
	}

	byte[] toBytes() {
		return this.bytes.toByteArray();
	}

	static byte[] head(String path, String... more) {
		ByteArrayOutputStream block = new ByteArrayOutputStream();
		literals(block, ":method", "POST", ":scheme", "http", ":path", path, ":authority", "test", "te", "trailers",
				"content-type", "application/grpc");
		literals(block, more);
		return block.toByteArray();
	}

	/** A header block with only these fields. */
	static byte[] block(String... namesAndValues) {
		ByteArrayOutputStream block = new ByteArrayOutputStream();
		literals(block, namesAndValues);
		return block.toByteArray();
	}

	private static void literals(ByteArrayOutputStream block, String... namesAndValues) {
		for (int i = 0; i < namesAndValues.length; i += 2) {
			block.write(0);
			literal(block, namesAndValues[i]);
			literal(block, namesAndValues[i + 1]);
		}
	}

	/**
	 * Writes a literal without Huffman coding. The length has a 7-bit prefix (RFC 7541,
	 * section 5.1).
	 */
	private static void literal(ByteArrayOutputStream block, String text) {
		byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
		if (bytes.length < MAX_LITERAL_PREFIX) {
			block.write(bytes.length);
		}
		else {
			block.write(MAX_LITERAL_PREFIX);
			int rest = bytes.length - MAX_LITERAL_PREFIX;
			for (; rest >= 128; rest >>= 7) {
				block.write((rest & 127) | 128);
			}
			block.write(rest);
		}
		block.writeBytes(bytes);
	}

}
