package dev.kvserver.server.internal.support.proto;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.Descriptors.FieldDescriptor;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.RaftInternalProto;
import dev.kvserver.proto.etcdserverpb.RpcProto;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3electionpb.ElectionProto;
import dev.kvserver.proto.v3lockpb.LockProto;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the page of the extensions with the protocol. */
class ExtensionsPageTests {

	private static final List<FieldDescriptor> EXTENSIONS = Stream
		.of(RpcProto.getDescriptor(), RaftInternalProto.getDescriptor(), KeyValue.getDescriptor().getFile(),
				LockProto.getDescriptor(), ElectionProto.getDescriptor())
		.flatMap((file) -> file.getMessageTypes().stream())
		.flatMap((message) -> message.getFields().stream())
		.filter(ExtensionFields::contains)
		.toList();

	@Test
	void pageListsEachExtensionWithItsNumber() throws IOException {
		String page = Files.readString(Path.of("../docs/reference/extensions.md"));
		assertThat(Pattern.compile("(?m)^\\| `([\\w.]+)` \\| (\\d+) ").matcher(page).results())
			.map((row) -> "etcdserverpb." + row.group(1) + "=" + row.group(2))
			.containsExactlyInAnyOrderElementsOf(
					EXTENSIONS.stream().map((field) -> field.getFullName() + "=" + field.getNumber()).toList());
	}

	@Test
	void noNumberHasTwoMeanings() {
		assertThat(EXTENSIONS).map(FieldDescriptor::getNumber).isNotEmpty().doesNotHaveDuplicates();
	}

}
