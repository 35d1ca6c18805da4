package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.transport.http2.Frames;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages in the body of a request:
 *
 * <pre>
 *   | compressed? | length of the message (4 bytes) | message ... | compressed? | ...
 * </pre>
 *
 * Complete messages are read without a copy. The rest is copied to a buffer, which grows
 * with the received data rather than with the declared size. Confined to the connection's
 * event loop.
 */
final class MessageReader {

	static final int PREFIX_BYTES = 5;

	private static final int GZIP_HEAD_BYTES = 10;

	private static final int MAX_GZIP_FACTOR = 1032;

	private static final byte[] NONE = {};

	private final boolean compressed;

	private final int maxBytes;

	private byte[] bytes = NONE;

	private int from;

	private int to;

	/**
	 * Whether the buffer belongs to the caller. If so, it is only valid until
	 * {@link #keep()} is called.
	 */
	private boolean borrowed;

	/* The current message. */

	private byte[] message = NONE;

	private int start;

	private int length;

	/**
	 * Creates a reader without data.
	 * @param compressed whether the call declares a compression
	 * @param maxBytes the maximum size of a message
	 */
	MessageReader(boolean compressed, int maxBytes) {
		this.compressed = compressed;
		this.maxBytes = maxBytes;
	}

	/**
	 * Adds data. The caller must not change the data until it has called {@link #keep()}.
	 */
	void add(byte[] in, int first, int count) {
		if (this.from == this.to) {
			this.bytes = in;
			this.from = first;
			this.to = first + count;
			this.borrowed = true;
			return;
		}
		int have = this.to - this.from;
		if (this.to + count > this.bytes.length) {
			int capacity = capacity(have + count);
			byte[] larger = (capacity > this.bytes.length) ? new byte[capacity] : this.bytes;
			System.arraycopy(this.bytes, this.from, larger, 0, have);
			this.bytes = larger;
			this.from = 0;
			this.to = have;
		}
		System.arraycopy(in, first, this.bytes, this.to, count);
		this.to += count;
	}

	/**
	 * Returns the new buffer size: twice the size that is needed now, but not more than
	 * the whole message. Messages that wait for the service get spare room, or each
	 * further small frame would copy all of them.
	 */
	private int capacity(int needed) {
		if (hasNext()) {
			return needed + needed / 4;
		}
		int whole = (needed >= PREFIX_BYTES && this.to - this.from >= PREFIX_BYTES)
				? (int) Math.min(Integer.MAX_VALUE - 8, PREFIX_BYTES + size()) : needed;
		return Math.max(needed, Math.min(whole, 2 * needed));
	}

	private long size() {
		return Integer.toUnsignedLong(Frames.readInt(this.bytes, this.from + 1));
	}

	/**
	 * Copies the unread data so that the caller can reuse its array, and discards the
	 * current message. Returns the size of the reader's buffer.
	 */
	int keep() {
		this.message = NONE;
		if (this.from == this.to) {
			this.bytes = NONE;
			this.from = 0;
			this.to = 0;
		}
		else if (this.borrowed || this.to - this.from < this.bytes.length / 4) {
			this.bytes = Arrays.copyOfRange(this.bytes, this.from, this.to);
			this.to -= this.from;
			this.from = 0;
		}
		this.borrowed = false;
		return this.bytes.length;
	}

	/**
	 * Whether a complete message has arrived. Also true if only the prefix has arrived,
	 * but shows that the message is too large.
	 * @return {@code true} if {@link #next()} can be called
	 */
	boolean hasNext() {
		return this.to - this.from >= PREFIX_BYTES
				&& (size() > this.maxBytes || this.to - this.from - PREFIX_BYTES >= size());
	}

	/**
	 * The memory that the next message may need while it arrives and when it is parsed.
	 * Must only be called if {@link #hasPartialMessage()} returns {@code true}.
	 * @param shape the message's structure, {@code null} if it is unknown
	 */
	long nextHeapBytes(@Nullable MessageSizeEstimator shape) {
		long size = size();
		if (size > this.maxBytes) {
			return 0;
		}
		if (this.bytes[this.from] != 0) {
			return MemoryAccount.arrayBytes(Math.min(this.maxBytes, MAX_GZIP_FACTOR * size));
		}
		int first = this.from + PREFIX_BYTES;
		return MemoryAccount.arrayBytes(size)
				+ ((shape != null && hasNext()) ? shape.objectBytes(this.bytes, first, first + (int) size) : 0);
	}

	/**
	 * Whether the next message is still incomplete and its declared size exceeds the
	 * given size.
	 */
	boolean isReceivingAbove(int sizeBytes) {
		return hasPartialMessage() && !hasNext() && size() > sizeBytes;
	}

	/** Discards what was not read. */
	void clear() {
		this.from = this.to;
		keep();
	}

	/** Whether a message is incomplete. Like grpc-go, ignores an incomplete prefix. */
	boolean hasPartialMessage() {
		return this.to - this.from >= PREFIX_BYTES;
	}

	/**
	 * Reads the next message, and makes it available through {@link #message()},
	 * {@link #start()} and {@link #length()}.
	 * @return why the message has to be rejected, or {@code null} if it is accepted
	 */
	@Nullable Status next() {
		long size = size();
		if (size > this.maxBytes) {
			return Status.RESOURCE_EXHAUSTED
				.withDescription("grpc: received message larger than max (" + size + " vs. " + this.maxBytes + ")");
		}
		int format = this.bytes[this.from];
		this.message = this.bytes;
		this.start = this.from + PREFIX_BYTES;
		this.length = (int) size;
		this.from = this.start + this.length;
		if (format == 0) {
			return null;
		}
		if (format != 1) {
			return Status.INTERNAL.withDescription("grpc: received unexpected payload format " + (format & 0xff));
		}
		if (!this.compressed) {
			return Status.INTERNAL.withDescription("grpc: compressed flag set with identity or empty encoding");
		}
		return decompress();
	}

	private @Nullable Status decompress() {
		if (this.length < GZIP_HEAD_BYTES) {
			return Status.INTERNAL.withDescription(
					"grpc: failed to decompress the message: " + ((this.length == 0) ? "EOF" : "unexpected EOF"));
		}
		GZIPInputStream plain;
		try {
			plain = new GZIPInputStream(new ByteArrayInputStream(this.message, this.start, this.length));
		}
		catch (IOException ex) {
			return Status.INTERNAL
				.withDescription("grpc: failed to decompress the message: " + reason(ex, "gzip: invalid header"));
		}
		boolean tooLarge;
		try (plain) {
			this.message = plain.readNBytes(this.maxBytes);
			tooLarge = plain.read() >= 0;
		}
		catch (IOException ex) {
			return Status.INTERNAL
				.withDescription("grpc: failed to read decompressed data: " + reason(ex, "gzip: invalid checksum"));
		}
		this.start = 0;
		this.length = this.message.length;
		return tooLarge ? Status.RESOURCE_EXHAUSTED
			.withDescription("grpc: received message after decompression larger than max " + this.maxBytes) : null;
	}

	private static String reason(IOException failure, String otherwise) {
		return (failure instanceof EOFException) ? "unexpected EOF" : otherwise;
	}

	byte[] message() {
		return this.message;
	}

	int start() {
		return this.start;
	}

	int length() {
		return this.length;
	}

}
