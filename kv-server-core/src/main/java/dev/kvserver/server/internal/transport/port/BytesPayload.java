package dev.kvserver.server.internal.transport.port;

import dev.kvserver.server.internal.transport.http2.Payload;

/** Bytes that wait to be sent. */
sealed class BytesPayload extends Payload permits MessagesPayload {

	final byte[] bytes;

	int written;

	/** Creates a payload. The bytes must not be changed afterwards. */
	BytesPayload(byte[] bytes) {
		this.bytes = bytes;
	}

	@Override
	protected int remaining() {
		return this.bytes.length - this.written;
	}

	@Override
	protected int heapBytes() {
		return heapBytes(this.bytes.length);
	}

	@Override
	protected void write(byte[] target, int offset, int length) {
		System.arraycopy(this.bytes, this.written, target, offset, length);
		this.written += length;
	}

}
