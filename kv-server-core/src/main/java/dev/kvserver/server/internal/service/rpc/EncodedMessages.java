package dev.kvserver.server.internal.service.rpc;

import java.io.InputStream;

import io.grpc.Attributes;

/**
 * Several messages of one call, encoded with their gRPC prefixes, that are sent as one.
 * Only for calls with the attribute {@link #TAKEN}; other transports would send them as a
 * single message. Interceptors see one message, too.
 * <p>
 * It is an {@code InputStream} because the responses of Watch are, but cannot be read as
 * one.
 */
public final class EncodedMessages extends InputStream {

	/** Set for calls with a transport that supports such messages. */
	public static final Attributes.Key<Boolean> TAKEN = Attributes.Key
		.create("dev.kvserver.server.internal.service.rpc.EncodedMessages.TAKEN");

	/** The length of the gRPC prefix of each message. */
	public static final int PREFIX_BYTES = 5;

	private final byte[] bytes;

	private final int count;

	/** Wraps a number of encoded messages, without copying them. */
	public EncodedMessages(byte[] bytes, int count) {
		this.bytes = bytes;
		this.count = count;
	}

	/**
	 * The messages with their prefixes.
	 * @return the bytes; must not be changed
	 */
	public byte[] bytes() {
		return this.bytes;
	}

	/**
	 * The number of messages.
	 * @return the number, above 0
	 */
	public int count() {
		return this.count;
	}

	@Override
	public int read() {
		throw new UnsupportedOperationException("these are several messages");
	}

	@Override
	public int read(byte[] target, int offset, int length) {
		return read();
	}

}
