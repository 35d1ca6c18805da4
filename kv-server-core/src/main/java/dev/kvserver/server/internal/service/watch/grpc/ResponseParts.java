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
 * Which calls take a {@link ResponsePart}, and how it passes a forwarding replica. That
 * replica can only read complete messages, so it gets each part wrapped in one: a zero
 * byte, with which no protobuf message begins, the offset, the size of the response, and
 * the content.
 */
public final class ResponseParts {

	/** Set for calls with a transport that joins parts into one message. */
	public static final Attributes.Key<Boolean> TAKEN = Attributes.Key
		.create("dev.kvserver.server.internal.service.watch.grpc.ResponseParts.TAKEN");

	/** Sent by a replica that passes wrapped parts on to its client. */
	public static final Metadata.Key<String> WRAPPED = Metadata.Key.of("kv-parts", Metadata.ASCII_STRING_MARSHALLER);

	private static final int WRAPPER_BYTES = 1 + 2 * Integer.BYTES;

	/**
	 * In the metadata of each call that a replica forwards. It keeps etcd's clients from
	 * getting all permissions by using an unprotected peer port by mistake.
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

	/** Returns the part in a message of a member, or the message if it is a response. */
	public static InputStream unwrap(byte[] message) {
		if (message.length == 0 || message[0] != 0) {
			return new ByteArrayInputStream(message);
		}
		ByteBuffer numbers = ByteBuffer.wrap(message).position(1);
		return new ResponsePart(Arrays.copyOfRange(message, WRAPPER_BYTES, message.length), numbers.getInt(),
				numbers.getInt());
	}

}
