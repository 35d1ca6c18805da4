package dev.kvserver.server.internal.support.proto;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

import static org.assertj.core.api.Assertions.assertThat;

/** Each place of each kind of entry, so that new kinds and fields are covered, too. */
class UnknownFieldsTests {

	private static final UnknownFieldSet UNKNOWN = UnknownFieldSet.newBuilder()
		.addField(5_000, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
		.build();

	@Test
	void onlyWhatIsUnknownIsChanged() {
		assertThat(cases(InternalRaftRequest.getDefaultInstance(), 6)).hasSizeGreaterThan(100).allSatisfy((each) -> {
			assertThat(UnknownFields.withoutInEntry((InternalRaftRequest) each.sent())).isEqualTo(each.logged());
			assertThat(UnknownFields.withoutInEntry((InternalRaftRequest) each.logged())).isSameAs(each.logged());
		});
	}

	private static List<Case> cases(Message empty, int levels) {
		List<Case> cases = new ArrayList<>();
		cases.add(new Case(empty.toBuilder().setUnknownFields(UNKNOWN).build(), empty));
		for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
			if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
				var type = field.getEnumType();
				assertThat(type.findValueByNumber(UnknownFields.UNDEFINED)).isNull();
				cases.add(new Case(with(empty, field, type.findValueByNumberCreatingIfUnknown(99)),
						with(empty, field, type.findValueByNumberCreatingIfUnknown(UnknownFields.UNDEFINED))));
			}
			else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && levels > 0) {
				for (Case inner : cases(empty.toBuilder().newBuilderForField(field).build(), levels - 1)) {
					cases.add(new Case(with(empty, field, inner.sent()), with(empty, field, inner.logged())));
				}
			}
		}
		return cases;
	}

	private static Message with(Message empty, FieldDescriptor field, Object value) {
		return empty.toBuilder().setField(field, field.isRepeated() ? List.of(value) : value).build();
	}

	private record Case(Message sent, Message logged) {
	}

}
