package dev.kvserver.server.internal.service.watch;

import java.util.Arrays;

/**
 * Encoded watch responses of one stream in gRPC's wire format. Each response consists of
 * a zero byte (not compressed), four bytes for the length, and the message. A transport
 * that can send several messages at once copies the whole batch; others get the messages
 * one by one.
 *
 * <pre>
 *   00 00000005 <i>5 bytes</i> 00 00000007 <i>7 bytes</i>      two messages, 22 bytes
 * </pre>
 *
 * Owned by the watch loop, which reuses it after it was sent.
 */
public final class ResponseBatch {

	/** The length of the prefix of each message. */
	public static final int PREFIX_BYTES = 5;

	private static final int INITIAL_BYTES = 4 << 10;

	private static final int MAX_GROWTH_BYTES = 64 << 10;

	private byte[] bytes = new byte[INITIAL_BYTES];

	private int length;

	private int[] ends = new int[16];

	private int count;

	/**
	 * The number of responses that contain events. The next field counts their events.
	 */
	private int withEvents;

	private int eventCount;

	private int untimed;

	/** The number of responses. */
	public int count() {
		return this.count;
	}

	/** The size of all responses with their prefixes. */
	public int sizeBytes() {
		return this.length;
	}

	/**
	 * The buffer with all responses, starting at index 0.
	 * @return the bytes, valid up to {@link #sizeBytes()}; must not be changed or kept
	 */
	public byte[] array() {
		return this.bytes;
	}

	/**
	 * The start of a response, after its prefix.
	 * @param index the number of the response, from 0
	 * @return an index into {@link #array()}
	 */
	public int start(int index) {
		return ((index == 0) ? 0 : this.ends[index - 1]) + PREFIX_BYTES;
	}

	/**
	 * The end of a response.
	 * @param index the number of the response, from 0
	 * @return an index into {@link #array()}, exclusive
	 */
	public int end(int index) {
		return this.ends[index];
	}

	/** Adds a message of this size; returns the index to write it to. */
	int append(int messageBytes) {
		int start = Math.addExact(this.length, PREFIX_BYTES);
		int end = Math.addExact(start, messageBytes);
		if (end > this.bytes.length) {
			this.bytes = Arrays.copyOf(this.bytes, end + Math.min(end, MAX_GROWTH_BYTES));
		}
		if (this.count == this.ends.length) {
			this.ends = Arrays.copyOf(this.ends, 2 * this.count);
		}
		writePrefix(this.length, messageBytes);
		this.length = end;
		this.ends[this.count] = end;
		this.count++;
		return start;
	}

	/** Counts the events of the last response. */
	void noteEvents(int events) {
		this.withEvents++;
		this.eventCount += events;
	}

	/** Excludes the last response from the duration metrics. */
	void noteUntimed() {
		this.untimed++;
	}

	int untimed() {
		return this.untimed;
	}

	int withEvents() {
		return this.withEvents;
	}

	int eventCount() {
		return this.eventCount;
	}

	private void writePrefix(int at, int messageBytes) {
		byte[] target = this.bytes;
		target[at] = 0;
		target[at + 1] = (byte) (messageBytes >>> 24);
		target[at + 2] = (byte) (messageBytes >>> 16);
		target[at + 3] = (byte) (messageBytes >>> 8);
		target[at + 4] = (byte) messageBytes;
	}

	void clear() {
		this.length = 0;
		this.count = 0;
		this.withEvents = 0;
		this.eventCount = 0;
		this.untimed = 0;
	}

	/** Drops the buffer of a cleared batch if it exceeds a size. */
	void shrink(int maxBytes) {
		if (this.bytes.length > maxBytes) {
			this.bytes = new byte[INITIAL_BYTES];
		}
	}

}
