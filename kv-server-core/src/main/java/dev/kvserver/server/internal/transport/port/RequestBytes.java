package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayInputStream;
import java.util.Arrays;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;

/** The bytes of a request, for marshallers. */
final class RequestBytes extends ByteArrayInputStream implements KnownLength {

	private RequestBytes(byte[] bytes, int offset, int length) {
		super(bytes, offset, length);
	}

	/**
	 * The last message of a reader. It is copied, unless the marshaller is that of
	 * protobuf, since others may keep the stream.
	 */
	static RequestBytes of(Marshaller<?> marshaller, MessageReader message) {
		if (marshaller instanceof PrototypeMarshaller) {
			return new RequestBytes(message.message(), message.start(), message.length());
		}
		byte[] copy = Arrays.copyOfRange(message.message(), message.start(), message.start() + message.length());
		return new RequestBytes(copy, 0, copy.length);
	}

}
