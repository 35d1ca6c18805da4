package dev.kvserver.server.internal.service.rpc;

import java.io.InputStream;

import io.grpc.Attributes;

/**
 * Several encoded messages that are passed to a call's transport at once. Each message
 * has its own gRPC prefix. Use this class only for calls with the {@link #TAKEN}
 * attribute, since other transports would treat all the bytes as a single message.
 * Interceptors also see only one message.
 * <p>
 * The class extends {@code InputStream} only because that is the response type of the
 * Watch method. Reading from it throws an exception.
 */
public final class EncodedMessages extends InputStream {

	/** Set for calls whose transport supports {@code EncodedMessages}. */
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
