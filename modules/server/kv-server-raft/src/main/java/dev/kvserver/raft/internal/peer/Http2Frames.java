package dev.kvserver.raft.internal.peer;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import io.grpc.Metadata;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * Encodes the frames of an HTTP/2 connection with a single stream, as a client (RFC 9113
 * and 7541).
 */
final class Http2Frames {

	/** The identifier of the connection itself. */
	static final int CONNECTION = 0;

	/** The identifier of the stream. */
	static final int STREAM = 1;

	static final int HEAD_BYTES = 9;

	/** The largest payload that every endpoint must accept. */
	static final int MAX_PAYLOAD_BYTES = 16_384;

	static final int INITIAL_WINDOW_SIZE = 4;

	/** The initial flow-control window of connections and streams. */
	static final int FIRST_WINDOW = 65_535;

	/** The size of a gRPC message's prefix: the compression flag and the length. */
	static final int MESSAGE_HEAD_BYTES = 1 + Integer.BYTES;

	private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

	private Http2Frames() {
	}

	static byte[] frame(int type, int flags, int stream, byte[] payload) {
		ByteBuffer frame = ByteBuffer.allocate(HEAD_BYTES + payload.length);
		return head(frame, payload.length, type, flags, stream).put(payload).array();
	}

	private static ByteBuffer head(ByteBuffer to, int payloadBytes, int type, int flags, int stream) {
		return to.putInt((payloadBytes << 8) | type).put((byte) flags).putInt(stream);
	}

	/** Splits a gRPC message into as many DATA frames as necessary. */
	static byte[] message(byte[] message) {
		int bytes = MESSAGE_HEAD_BYTES + message.length;
		int count = (bytes + MAX_PAYLOAD_BYTES - 1) / MAX_PAYLOAD_BYTES;
		ByteBuffer frames = ByteBuffer.allocate(bytes + count * HEAD_BYTES);
		int payload = Math.min(bytes, MAX_PAYLOAD_BYTES);
		int end = payload - MESSAGE_HEAD_BYTES;
		head(frames, payload, Http2FrameTypes.DATA, 0, STREAM).put((byte) 0)
			.putInt(message.length)
			.put(message, 0, end);
		for (int start = end; start < message.length; start += payload) {
			payload = Math.min(message.length - start, MAX_PAYLOAD_BYTES);
			head(frames, payload, Http2FrameTypes.DATA, 0, STREAM).put(message, start, payload);
		}
		return frames.array();
	}

	static byte[] windowUpdate(int stream, int bytes) {
		return frame(Http2FrameTypes.WINDOW_UPDATE, 0, stream,
				ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
	}

	/** The start of a connection and of its only call. */
	static byte[] start(String scheme, String authority, String method, Metadata headers, int window) {
		ByteArrayOutputStream start = new ByteArrayOutputStream();
		start.writeBytes(PREFACE);
		start.writeBytes(frame(Http2FrameTypes.SETTINGS, 0, CONNECTION,
				ByteBuffer.allocate(6).putShort((short) INITIAL_WINDOW_SIZE).putInt(window).array()));
		start.writeBytes(windowUpdate(CONNECTION, window - FIRST_WINDOW));
		ByteArrayOutputStream block = new ByteArrayOutputStream();
		field(block, ":method", "POST");
		field(block, ":scheme", scheme);
		field(block, ":path", "/" + method);
		field(block, ":authority", authority);
		field(block, "te", "trailers");
		field(block, "content-type", "application/grpc");
		for (String name : headers.keys()) {
			field(block, name, String.valueOf(headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))));
		}
		start.writeBytes(frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, STREAM, block.toByteArray()));
		return start.toByteArray();
	}

	/** A literal field without indexing. */
	private static void field(ByteArrayOutputStream to, String name, String value) {
		to.write(0);
		string(to, name);
		string(to, value);
	}

	/**
	 * Writes an HPACK string. The length is an integer with a 7-bit prefix, and the
	 * Huffman flag before it is not set.
	 */
	private static void string(ByteArrayOutputStream to, String text) {
		byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
		if (bytes.length < 0x7f) {
			to.write(bytes.length);
		}
		else {
			to.write(0x7f);
			int rest = bytes.length - 0x7f;
			for (; rest >= 0x80; rest >>>= 7) {
				to.write(rest | 0x80);
			}
			to.write(rest);
		}
		to.writeBytes(bytes);
	}

}
