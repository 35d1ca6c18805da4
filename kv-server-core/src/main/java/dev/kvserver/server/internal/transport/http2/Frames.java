package dev.kvserver.server.internal.transport.http2;

/** Sizes and integers in the frames of HTTP/2 (RFC 9113). */
public final class Frames {

	/** The size of a frame header. */
	static final int HEAD_BYTES = 9;

	/** The largest payload that every endpoint must accept. */
	static final int MAX_PAYLOAD_BYTES = 16_384;

	/** The initial flow-control window of connections and streams. */
	static final int FIRST_WINDOW = 65_535;

	/** The setting for the initial window of streams. */
	static final int INITIAL_WINDOW_SIZE = 4;

	private Frames() {
	}

	/** Reads a big-endian integer. */
	public static int readInt(byte[] in, int at) {
		return (in[at] << 24) | ((in[at + 1] & 0xff) << 16) | ((in[at + 2] & 0xff) << 8) | (in[at + 3] & 0xff);
	}

	/** Writes a big-endian integer. */
	public static void writeInt(byte[] out, int at, int value) {
		out[at] = (byte) (value >>> 24);
		out[at + 1] = (byte) (value >>> 16);
		out[at + 2] = (byte) (value >>> 8);
		out[at + 3] = (byte) value;
	}

}
