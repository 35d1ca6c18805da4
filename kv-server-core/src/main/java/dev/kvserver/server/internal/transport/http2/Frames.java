package dev.kvserver.server.internal.transport.http2;

/** Frame types, flags and sizes of HTTP/2 (RFC 9113). */
final class Frames {

	static final int DATA = 0;

	static final int HEADERS = 1;

	static final int PRIORITY = 2;

	static final int RST_STREAM = 3;

	static final int SETTINGS = 4;

	static final int PUSH_PROMISE = 5;

	static final int PING = 6;

	static final int GOAWAY = 7;

	static final int WINDOW_UPDATE = 8;

	static final int CONTINUATION = 9;

	static final int ACK = 1;

	static final int END_STREAM = 1;

	static final int END_HEADERS = 4;

	static final int PADDED = 8;

	static final int WITH_PRIORITY = 0x20;

	/** The size of a frame header. */
	static final int HEAD_BYTES = 9;

	/** The largest payload that every endpoint must accept. */
	static final int PAYLOAD_BYTES_MAX = 16_384;

	/** The initial flow-control window of connections and streams. */
	static final int FIRST_WINDOW = 65_535;

	/** The setting for the initial window of streams. */
	static final int INITIAL_WINDOW_SIZE = 4;

	private Frames() {
	}

	static int readInt(byte[] in, int at) {
		return (in[at] << 24) | ((in[at + 1] & 0xff) << 16) | ((in[at + 2] & 0xff) << 8) | (in[at + 3] & 0xff);
	}

	static void writeInt(byte[] out, int at, int value) {
		out[at] = (byte) (value >>> 24);
		out[at + 1] = (byte) (value >>> 16);
		out[at + 2] = (byte) (value >>> 8);
		out[at + 3] = (byte) value;
	}

}
