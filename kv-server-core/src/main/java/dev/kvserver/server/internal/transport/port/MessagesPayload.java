package dev.kvserver.server.internal.transport.port;

import com.google.common.primitives.Ints;

import dev.kvserver.server.internal.transport.http2.Payload;

/** Several encoded messages with their prefixes. Each of them begins in a new frame. */
final class MessagesPayload extends Payload {

	private final byte[] bytes;

	private int written;

	/** The index after the last message that was begun. */
	private int messageEnd;

	/** Creates a payload. The bytes must not be changed afterwards. */
	MessagesPayload(byte[] bytes) {
		this.bytes = bytes;
	}

	@Override
	protected int remaining() {
		return this.bytes.length - this.written;
	}

	@Override
	protected int maxFrameBytes() {
		int at = this.written;
		if (at < this.messageEnd) {
			return this.messageEnd - at;
		}
		return MessageReader.PREFIX_BYTES
				+ Ints.fromBytes(this.bytes[at + 1], this.bytes[at + 2], this.bytes[at + 3], this.bytes[at + 4]);
	}

	@Override
	protected int heapBytes() {
		return heapBytes(this.bytes.length);
	}

	@Override
	protected void write(byte[] target, int offset, int length) {
		this.messageEnd = this.written + maxFrameBytes();
		System.arraycopy(this.bytes, this.written, target, offset, length);
		this.written += length;
	}

}
