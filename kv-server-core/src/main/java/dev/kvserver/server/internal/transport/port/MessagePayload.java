package dev.kvserver.server.internal.transport.port;

import com.google.protobuf.MessageLite;
import dev.kvserver.server.internal.transport.http2.Payload;
import org.jspecify.annotations.Nullable;

/**
 * A message that waits to be sent. It is encoded when its first byte is sent.
 */
final class MessagePayload extends Payload {

	private static final byte[] NONE = {};

	/** Set to {@code null} once the message has been encoded. */
	private @Nullable MessageLite message;

	private final int messageBytes;

	/** How much was written, including the prefix. */
	private int written;

	private byte[] encoded = NONE;

	MessagePayload(MessageLite message, int messageBytes) {
		this.message = message;
		this.messageBytes = messageBytes;
	}

	@Override
	protected int remaining() {
		return MessageReader.PREFIX_BYTES + this.messageBytes - this.written;
	}

	@Override
	protected int heapBytes() {
		return heapBytes(remaining());
	}

	@Override
	protected void write(byte[] target, int offset, int length) {
		int all = MessageReader.PREFIX_BYTES + this.messageBytes;
		MessageLite whole = this.message;
		if (whole != null && length == all) {
			GrpcStream.writeMessage(whole, this.messageBytes, target, offset);
		}
		else {
			if (whole != null) {
				this.encoded = new byte[all];
				GrpcStream.writeMessage(whole, this.messageBytes, this.encoded, 0);
				this.message = null;
			}
			System.arraycopy(this.encoded, this.written, target, offset, length);
		}
		this.written += length;
	}

}
