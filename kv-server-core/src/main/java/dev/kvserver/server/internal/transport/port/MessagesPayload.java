package dev.kvserver.server.internal.transport.port;

import dev.kvserver.server.internal.transport.http2.Frames;

/** Several encoded messages with their prefixes. Each of them begins in a new frame. */
final class MessagesPayload extends BytesPayload {

	/** The index after the last message that was begun. */
	private int messageEnd;

	/** Creates a payload. The bytes must not be changed afterwards. */
	MessagesPayload(byte[] bytes) {
		super(bytes);
	}

	@Override
	protected int maxFrameBytes() {
		int at = this.written;
		if (at < this.messageEnd) {
			return this.messageEnd - at;
		}
		return MessageReader.PREFIX_BYTES + Frames.readInt(this.bytes, at + 1);
	}

	@Override
	protected void write(byte[] target, int offset, int length) {
		this.messageEnd = this.written + maxFrameBytes();
		super.write(target, offset, length);
	}

}
