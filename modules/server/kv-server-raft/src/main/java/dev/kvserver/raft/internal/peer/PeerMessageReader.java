package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Finds the gRPC messages in the data of a stream. Not thread-safe. */
final class PeerMessageReader {

	private final PeerCall.Listener listener;

	private final byte[] head = new byte[Http2Frames.MESSAGE_HEAD_BYTES];

	/** The buffer being filled: the prefix, or the message after it. */
	private byte[] current = this.head;

	/** The number of bytes read into the current buffer. */
	private int filled;

	PeerMessageReader(PeerCall.Listener listener) {
		this.listener = listener;
	}

	void read(ByteBuffer data) throws IOException {
		while (data.hasRemaining()) {
			int count = Math.min(this.current.length - this.filled, data.remaining());
			data.get(this.current, this.filled, count);
			this.filled += count;
			if (this.filled == this.current.length) {
				this.filled = 0;
				if (this.current == this.head) {
					this.current = message();
				}
				else {
					byte[] message = this.current;
					this.current = this.head;
					this.listener.received(message);
				}
			}
		}
	}

	/** Allocates the array for a message. Members never send empty messages. */
	private byte[] message() throws IOException {
		int length = ByteBuffer.wrap(this.head).getInt(1);
		if (this.head[0] != 0 || length <= 0 || length > PeerMethods.MAX_MESSAGE_BYTES) {
			throw new IOException("not a message of a member");
		}
		return new byte[length];
	}

}
