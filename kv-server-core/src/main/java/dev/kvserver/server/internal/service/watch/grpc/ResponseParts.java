package dev.kvserver.server.internal.service.watch.grpc;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;

import dev.kvserver.server.internal.service.watch.ResponsePart;

/**
 * Determines which calls support a {@link ResponsePart}, and how a part passes through a
 * forwarding replica. A forwarding replica can only read complete messages, so each part
 * is wrapped in its own message. The wrapper consists of a zero byte (no protobuf message
 * begins with zero), the offset, the size of the response, and the content.
 */
public final class ResponseParts {

	/** Set for calls whose transport joins parts into one message. */
	public static final Attributes.Key<Boolean> TAKEN = Attributes.Key
		.create("dev.kvserver.server.internal.service.watch.grpc.ResponseParts.TAKEN");

	/** Sent by a replica that passes wrapped parts on to its client. */
	public static final Metadata.Key<String> WRAPPED = Metadata.Key.of("kv-parts", Metadata.ASCII_STRING_MARSHALLER);

	private static final int WRAPPER_BYTES = 1 + 2 * Integer.BYTES;

	/**
	 * The header that a replica adds to each call that it forwards. An etcd client may
	 * connect to an unprotected peer port by mistake. That client does not send the
	 * header, so it does not get all permissions.
	 */
	public static final Metadata.Key<String> REPLICA_HEADER = Metadata.Key.of("kv-replica",
			Metadata.ASCII_STRING_MARSHALLER);

	private ResponseParts() {
	}

	/** Whether the transport of a call joins parts into one message. */
	public static boolean areSupportedBy(ServerCall<?, ?> call) {
		return Boolean.TRUE.equals(call.getAttributes().get(TAKEN));
	}

	static InputStream wrap(ResponsePart part) {
		ByteBuffer message = ByteBuffer.allocate(WRAPPER_BYTES + part.bytes().length);
		message.put((byte) 0).putInt(part.offset()).putInt(part.responseBytes()).put(part.bytes());
		return new ByteArrayInputStream(message.array());
	}

	/**
	 * Unwraps a message from another member. Returns the part that it contains, or the
	 * message itself if the message is a complete response.
	 */
	public static InputStream unwrap(byte[] message) {
		if (message.length == 0 || message[0] != 0) {
			return new ByteArrayInputStream(message);
		}
		ByteBuffer numbers = ByteBuffer.wrap(message).position(1);
		return new ResponsePart(Arrays.copyOfRange(message, WRAPPER_BYTES, message.length), numbers.getInt(),
				numbers.getInt());
	}

}
