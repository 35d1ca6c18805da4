package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayInputStream;
import java.util.Arrays;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;

/** A request's bytes, as the input stream that a marshaller reads. */
final class RequestBytes extends ByteArrayInputStream implements KnownLength {

	private RequestBytes(byte[] bytes, int offset, int length) {
		super(bytes, offset, length);
	}

	/**
	 * Returns the reader's current message as a stream. The bytes are copied unless the
	 * marshaller is a protobuf marshaller, since other marshallers may retain the stream.
	 */
	static RequestBytes of(Marshaller<?> marshaller, MessageReader message) {
		if (marshaller instanceof PrototypeMarshaller) {
			return new RequestBytes(message.message(), message.start(), message.length());
		}
		byte[] copy = Arrays.copyOfRange(message.message(), message.start(), message.start() + message.length());
		return new RequestBytes(copy, 0, copy.length);
	}

}
