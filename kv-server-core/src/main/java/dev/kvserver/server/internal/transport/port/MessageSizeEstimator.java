package dev.kvserver.server.internal.transport.port;

import java.util.HashMap;
import java.util.Map;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Estimates a request's heap usage before the request is parsed. The encoded size is a
 * poor guide, since two bytes can become a 60-byte object, and an unknown field needs
 * even more. Immutable once created.
 */
final class MessageSizeEstimator {

	private static final int MESSAGE_BYTES = 80;

	private static final int VALUE_BYTES = 32;

	/**
	 * The heap usage of an unknown field, including its builder, its lists and its tree
	 * entry.
	 */
	private static final int UNKNOWN_BYTES = 320;

	/**
	 * The heap usage of an element in a packed list. The encoded element can be as small
	 * as one byte.
	 */
	private static final int ELEMENT_BYTES = 8;

	/** Protobuf rejects messages and groups that are nested more deeply. */
	private static final int MAX_DEPTH = 101;

	/** Fields with higher numbers count as unknown. */
	private static final int NUMBERS = 128;

	/* By the number of the field. */
	private final @Nullable FieldDescriptor[] fields = new FieldDescriptor[NUMBERS];

	private final @Nullable MessageSizeEstimator[] messages = new MessageSizeEstimator[NUMBERS];

	private MessageSizeEstimator() {
	}

	/**
	 * Returns an estimator for a marshaller's requests, or {@code null} if they are not
	 * protobuf messages.
	 */
	static @Nullable MessageSizeEstimator of(MethodDescriptor.Marshaller<?> marshaller) {
		return (marshaller instanceof MethodDescriptor.PrototypeMarshaller<?> typed
				&& typed.getMessagePrototype() instanceof Message prototype)
						? of(prototype.getDescriptorForType(), new HashMap<>()) : null;
	}

	private static MessageSizeEstimator of(Descriptor type, Map<Descriptor, MessageSizeEstimator> known) {
		MessageSizeEstimator shape = known.get(type);
		if (shape != null) {
			return shape;
		}
		shape = new MessageSizeEstimator();
		known.put(type, shape);
		for (FieldDescriptor field : type.getFields()) {
			if (field.getNumber() < NUMBERS) {
				shape.fields[field.getNumber()] = field;
				if (field.getType() == FieldDescriptor.Type.MESSAGE) {
					shape.messages[field.getNumber()] = of(field.getMessageType(), known);
				}
			}
		}
		return shape;
	}

	/**
	 * Estimates the heap usage of a parsed message, excluding the content of its strings.
	 * For a malformed message, the estimate covers at least the part that protobuf
	 * parses.
	 * @param in the buffer
	 * @param from the index of the first byte
	 * @param to the end index, exclusive
	 */
	long objectBytes(byte[] in, int from, int to) {
		return objectBytes(in, from, to, 0);
	}

	private long objectBytes(byte[] in, int from, int to, int depth) {
		long bytes = MESSAGE_BYTES;
		int groups = 0;
		int at = from;
		while (at < to && groups >= 0 && depth + groups < MAX_DEPTH) {
			int tag = varint(in, at, to);
			at = afterVarint(in, at, to);
			int number = tag >>> 3;
			FieldDescriptor field = (number < NUMBERS && groups == 0) ? this.fields[number] : null;
			boolean known = field != null && field.getLiteType().getWireType() == (tag & 7);
			bytes += known ? VALUE_BYTES : UNKNOWN_BYTES;
			switch (tag & 7) {
				case WireFormat.WIRETYPE_VARINT -> at = afterVarint(in, at, to);
				case WireFormat.WIRETYPE_FIXED64 -> at += Long.BYTES;
				case WireFormat.WIRETYPE_FIXED32 -> at += Integer.BYTES;
				case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
					int length = varint(in, at, to);
					int start = afterVarint(in, at, to);
					at = start + Math.max(0, Math.min(length, to - start));
					bytes += (field != null) ? contentBytes(field, in, start, at, depth) : 0;
				}
				case WireFormat.WIRETYPE_START_GROUP -> groups++;
				case WireFormat.WIRETYPE_END_GROUP -> groups--;
				default -> at = to;
			}
		}
		return bytes;
	}

	private long contentBytes(FieldDescriptor field, byte[] in, int from, int to, int depth) {
		MessageSizeEstimator inner = this.messages[field.getNumber()];
		if (inner != null) {
			return inner.objectBytes(in, from, to, depth + 1);
		}
		return field.isPackable() ? (long) ELEMENT_BYTES * (to - from) : 0;
	}

	/** Reads a varint, and returns its lower 32 bits. */
	private static int varint(byte[] in, int from, int to) {
		int value = 0;
		for (int at = from, shift = 0; at < to && shift < Integer.SIZE; at++, shift += 7) {
			value |= (in[at] & 0x7f) << shift;
			if (in[at] >= 0) {
				break;
			}
		}
		return value;
	}

	private static int afterVarint(byte[] in, int from, int to) {
		int at = from;
		while (at < to && in[at] < 0) {
			at++;
		}
		return Math.min(to, at + 1);
	}

}
