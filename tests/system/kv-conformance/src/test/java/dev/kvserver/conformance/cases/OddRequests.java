package dev.kvserver.conformance.cases;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import dev.kvserver.server.internal.support.proto.ExtensionFields;

/**
 * Requests that client libraries do not send. Each field in turn has an extreme value, an
 * empty one, an unknown enum value, invalid UTF-8, or another type.
 */
final class OddRequests {

	/** The maximum depth of nested messages. */
	private static final int MAX_DEPTH = 4;

	private static final ByteString NO_UTF_8 = ByteString.copyFrom(new byte[] { 'a', (byte) 0xff, 'b' });

	private static final int UNKNOWN_FIELD = 999;

	/** The values of the other fields, by name. */
	private final Map<String, Object> usual;

	/**
	 * Creates requests with these values for all fields but one.
	 * @param usual the values by the full names of the fields
	 */
	OddRequests(Map<String, Object> usual) {
		this.usual = usual;
	}

	/** Returns the unusual requests of a type, after one with only the given values. */
	List<Message> of(Message type) {
		return of(type, 1);
	}

	private List<Message> of(Message type, int depth) {
		Message base = usual(type);
		List<Message> odd = new ArrayList<>(List.of(base));
		for (FieldDescriptor field : type.getDescriptorForType().getFields()) {
			if (ExtensionFields.contains(field)) {
				continue;
			}
			for (Object value : values(type, field, depth)) {
				odd.add(field.isRepeated() ? base.toBuilder().addRepeatedField(field, value).build()
						: base.toBuilder().setField(field, value).build());
			}
			if (field.getType() == FieldDescriptor.Type.STRING) {
				odd.add(with(base.toBuilder().clearField(field), field.getNumber(),
						UnknownFieldSet.Field.newBuilder().addLengthDelimited(NO_UTF_8)));
			}
			odd.add(with(base.toBuilder(), field.getNumber(), UnknownFieldSet.Field.newBuilder().addFixed32(1)));
		}
		odd.add(with(base.toBuilder(), UNKNOWN_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(-1)));
		return odd;
	}

	private Message usual(Message type) {
		Message.Builder builder = type.toBuilder();
		for (FieldDescriptor field : type.getDescriptorForType().getFields()) {
			Object value = this.usual.get(field.getFullName());
			if (value != null) {
				builder.setField(field, value);
			}
		}
		return builder.build();
	}

	private static Message with(Message.Builder builder, int number, UnknownFieldSet.Field.Builder field) {
		return builder.setUnknownFields(UnknownFieldSet.newBuilder().addField(number, field.build()).build()).build();
	}

	private List<?> values(Message type, FieldDescriptor field, int depth) {
		return switch (field.getJavaType()) {
			case LONG -> List.of(0L, 1L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
			case INT -> List.of(0, 1, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
			case BOOLEAN -> List.of(true);
			case STRING -> List.of("", "x", "\0", " ", "\u00e4");
			case BYTE_STRING -> List.of(ByteString.EMPTY, ByteString.copyFrom(new byte[1]), NO_UTF_8);
			case ENUM -> enumValues(field);
			case MESSAGE -> (depth == MAX_DEPTH) ? List.of()
					: of(type.newBuilderForType().newBuilderForField(field).build(), depth + 1);
			case FLOAT, DOUBLE -> List.of();
		};
	}

	private static List<EnumValueDescriptor> enumValues(FieldDescriptor field) {
		List<EnumValueDescriptor> values = new ArrayList<>(field.getEnumType().getValues());
		for (int number : new int[] { -1, values.size(), Integer.MAX_VALUE }) {
			values.add(field.getEnumType().findValueByNumberCreatingIfUnknown(number));
		}
		return values;
	}

}
