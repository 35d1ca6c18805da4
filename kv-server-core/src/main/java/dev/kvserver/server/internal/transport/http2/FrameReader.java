package dev.kvserver.server.internal.transport.http2;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.jspecify.annotations.Nullable;

/**
 * Splits the input of a connection into frames, checks their format, and assembles header
 * blocks. Confined to the connection's event loop.
 */
final class FrameReader {

	private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

	/** The number of frames between two checks of the clock. */
	private static final int FRAMES_UNTIMED = 16;

	/**
	 * The clock is always checked after a frame of at least this size, since the frame
	 * can contain messages that become much larger when they are decompressed.
	 */
	private static final int MAX_UNTIMED_BYTES = 256;

	/**
	 * The number of frames that a header block may use beyond the minimum needed for its
	 * size.
	 */
	private static final int MAX_EXTRA_FRAMES = 16;

	private final Http2Connection connection;

	private final HpackDecoder decoder = new HpackDecoder();

	private final int maxHeaderBytes;

	private boolean started;

	private boolean settingsSeen;

	private int frames;

	/* A header block that has several frames. */

	private byte @Nullable [] block;

	private int blockLength;

	private int blockFrames;

	private int blockStream;

	private boolean blockEnds;

	FrameReader(Http2Connection connection, int maxHeaderBytes) {
		this.connection = connection;
		this.maxHeaderBytes = maxHeaderBytes;
	}

	/** The memory used by the header table and by any incomplete header block. */
	int heapBytes() {
		return this.decoder.heapBytes() + ((this.block != null) ? this.block.length : 0);
	}

	/** Discards an incomplete header block when the connection has ended. */
	void close() {
		this.block = null;
	}

	boolean hasSettings() {
		return this.settingsSeen;
	}

	/**
	 * Reads complete frames until the connection's turn is over.
	 * @param in the input
	 * @param from the index of the first byte
	 * @param to the end index, exclusive
	 * @return the index of the first byte that was not processed
	 * @throws ConnectionError if the client violates the protocol
	 */
	int read(byte[] in, int from, int to) {
		int at = from;
		if (!this.started) {
			if (to - at < PREFACE.length) {
				return at;
			}
			if (!Arrays.equals(PREFACE, 0, PREFACE.length, in, at, at + PREFACE.length)) {
				throw ConnectionError.protocol("invalid connection preface");
			}
			this.started = true;
			at += PREFACE.length;
		}
		while (to - at >= Frames.HEAD_BYTES) {
			int length = ((in[at] & 0xff) << 16) | ((in[at + 1] & 0xff) << 8) | (in[at + 2] & 0xff);
			if (length > Frames.MAX_PAYLOAD_BYTES) {
				throw new ConnectionError(Http2Error.FRAME_SIZE_ERROR, "frame too large");
			}
			if (to - at - Frames.HEAD_BYTES < length) {
				break;
			}
			frame(in, at, length);
			at += Frames.HEAD_BYTES + length;
			this.connection.account().evictIfNeeded();
			if (this.connection.isOver() || ((length >= MAX_UNTIMED_BYTES || ++this.frames % FRAMES_UNTIMED == 0)
					&& this.connection.isTurnOver())) {
				break;
			}
		}
		return at;
	}

	private void frame(byte[] in, int head, int length) {
		int type = in[head + 3];
		int flags = in[head + 4];
		int id = Frames.readInt(in, head + 5) & Integer.MAX_VALUE;
		int at = head + Frames.HEAD_BYTES;
		if (this.blockStream != 0 && (type != Http2FrameTypes.CONTINUATION || id != this.blockStream)) {
			throw ConnectionError.protocol("expected CONTINUATION");
		}
		if (!this.settingsSeen && type != Http2FrameTypes.SETTINGS) {
			throw ConnectionError.protocol("expected SETTINGS as the first frame");
		}
		switch (type) {
			case Http2FrameTypes.DATA -> data(in, at, length, flags, id);
			case Http2FrameTypes.HEADERS -> headers(in, at, length, flags, id);
			case Http2FrameTypes.WINDOW_UPDATE -> windowUpdate(in, at, length, id);
			case Http2FrameTypes.RST_STREAM -> {
				requireStream(id);
				requireLength(length, Integer.BYTES);
				this.connection.streams().resetByClient(id);
			}
			case Http2FrameTypes.SETTINGS -> settings(in, at, length, flags, id);
			case Http2FrameTypes.PING -> {
				requireConnection(id);
				requireLength(length, Long.BYTES);
				this.connection.ping(in, at, (flags & Http2Flags.ACK) != 0);
			}
			case Http2FrameTypes.CONTINUATION -> continuation(in, at, length, flags);
			case Http2FrameTypes.PRIORITY -> priority(in, at, length, id);
			case Http2FrameTypes.PUSH_PROMISE -> throw ConnectionError.protocol("unexpected PUSH_PROMISE");
			case Http2FrameTypes.GO_AWAY -> requireConnection(id);
			default -> this.connection.guard().useless();
		}
	}

	private void data(byte[] in, int at, int length, int flags, int id) {
		requireStream(id);
		int from = at;
		int to = at + length;
		if ((flags & Http2Flags.PADDED) != 0) {
			to -= padding(in, at, length);
			from++;
		}
		this.connection.streams().data(id, in, from, to, length, (flags & Http2Flags.END_STREAM) != 0);
	}

	/** Returns the padding length, which is stored in the first byte of the payload. */
	private static int padding(byte[] in, int at, int length) {
		int padding = (length > 0) ? in[at] & 0xff : 0;
		if (padding >= length) {
			throw ConnectionError.protocol("padding exceeds the frame");
		}
		return padding;
	}

	private void headers(byte[] in, int at, int length, int flags, int id) {
		requireStream(id);
		int from = at;
		int to = at + length;
		if ((flags & Http2Flags.PADDED) != 0) {
			to -= padding(in, at, length);
			from++;
		}
		if ((flags & Http2Flags.PRIORITY) != 0) {
			if (to - from < 5) {
				throw new ConnectionError(Http2Error.FRAME_SIZE_ERROR, "frame too short for its priority");
			}
			requireOther(in, from, id);
			from += 5;
		}
		boolean end = (flags & Http2Flags.END_STREAM) != 0;
		if ((flags & Http2Flags.END_HEADERS) != 0) {
			block(in, from, to, id, end);
			return;
		}
		this.blockStream = id;
		this.blockEnds = end;
		this.blockFrames = 0;
		this.block = Arrays.copyOfRange(in, from, to);
		this.blockLength = to - from;
	}

	private void continuation(byte[] in, int at, int length, int flags) {
		byte[] before = this.block;
		if (before == null) {
			throw ConnectionError.protocol("unexpected CONTINUATION");
		}
		int total = this.blockLength + length;
		this.blockFrames++;
		if (total / 2 > this.maxHeaderBytes
				|| this.blockFrames > MAX_EXTRA_FRAMES + this.maxHeaderBytes / Frames.MAX_PAYLOAD_BYTES) {
			throw new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "header block too large");
		}
		byte[] all = (total > before.length) ? Arrays.copyOf(before, Math.max(total, 2 * before.length)) : before;
		System.arraycopy(in, at, all, this.blockLength, length);
		this.block = all;
		this.blockLength = total;
		if ((flags & Http2Flags.END_HEADERS) != 0) {
			int id = this.blockStream;
			this.block = null;
			this.blockStream = 0;
			block(all, 0, total, id, this.blockEnds);
		}
	}

	private void block(byte[] in, int from, int to, int id, boolean end) {
		HeaderList fields = this.connection.worker().fields;
		fields.begin(this.maxHeaderBytes);
		this.decoder.decode(in, from, to, fields);
		this.connection.streams().headers(id, fields, end);
	}

	private void windowUpdate(byte[] in, int at, int length, int id) {
		requireLength(length, Integer.BYTES);
		int bytes = Frames.readInt(in, at) & Integer.MAX_VALUE;
		if (id != 0) {
			this.connection.streams().addWindow(id, bytes);
		}
		else if (bytes == 0) {
			throw ConnectionError.protocol("WINDOW_UPDATE without increment");
		}
		else {
			this.connection.output().addWindow(bytes);
		}
	}

	private void settings(byte[] in, int at, int length, int flags, int id) {
		requireConnection(id);
		boolean ack = (flags & Http2Flags.ACK) != 0;
		if (length % 6 != 0 || (ack && length > 0)) {
			throw new ConnectionError(Http2Error.FRAME_SIZE_ERROR, "invalid length of SETTINGS");
		}
		if (ack) {
			this.connection.settingsAcknowledged();
			return;
		}
		int window = this.connection.output().streamWindow();
		for (int i = at; i < at + length; i += 6) {
			int name = ((in[i] & 0xff) << 8) | (in[i + 1] & 0xff);
			int value = Frames.readInt(in, i + 2);
			this.connection.setting(name, Integer.toUnsignedLong(value));
			window = (name == Frames.INITIAL_WINDOW_SIZE) ? value : window;
		}
		// Apply only the last window size in the frame. Earlier values have no effect,
		// and applying each of them would visit all streams.
		this.connection.streams().setWindow(window);
		this.settingsSeen = true;
		this.connection.output().frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, 0);
		this.connection.guard().useless();
	}

	/** Validates a PRIORITY frame and otherwise ignores it. */
	private void priority(byte[] in, int at, int length, int id) {
		requireStream(id);
		requireLength(length, 5);
		requireOther(in, at, id);
		this.connection.guard().useless();
	}

	private static void requireOther(byte[] in, int at, int id) {
		if ((Frames.readInt(in, at) & Integer.MAX_VALUE) == id) {
			throw ConnectionError.protocol("stream depends on itself");
		}
	}

	private static void requireStream(int id) {
		if (id == 0) {
			throw ConnectionError.protocol("frame requires a stream");
		}
	}

	private static void requireConnection(int id) {
		if (id != 0) {
			throw ConnectionError.protocol("frame not allowed on a stream");
		}
	}

	private static void requireLength(int length, int expected) {
		if (length != expected) {
			throw new ConnectionError(Http2Error.FRAME_SIZE_ERROR, "invalid frame length");
		}
	}

}
