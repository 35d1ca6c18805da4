package dev.kvserver.server.internal.transport.port;

import io.netty.buffer.ByteBuf;

import dev.kvserver.server.internal.transport.http2.Payload;

/**
 * An HTTP response body that is waiting to be sent. The body is not copied, since it can
 * be very large.
 */
final class BodyPayload extends Payload {

	private final ByteBuf body;

	/** Creates a payload. The buffer must be on the heap, since it is never released. */
	BodyPayload(ByteBuf body) {
		this.body = body;
	}

	@Override
	protected int remaining() {
		return this.body.readableBytes();
	}

	@Override
	protected int heapBytes() {
		return heapBytes(remaining());
	}

	@Override
	protected void write(byte[] target, int offset, int length) {
		this.body.readBytes(target, offset, length);
	}

}
