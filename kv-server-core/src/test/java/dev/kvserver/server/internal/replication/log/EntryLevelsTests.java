package dev.kvserver.server.internal.replication.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;

import static org.assertj.core.api.Assertions.assertThat;

/** Nothing enters the log before its format level is active. */
class EntryLevelsTests {

	@Test
	void eachFieldIsOfTheFirstLevelOrHasALevel() throws IOException {
		Map<String, String> types = new TreeMap<>();
		describe(InternalRaftRequest.getDescriptor(), types);
		assertThat(types.values()).as("Add new fields to EntryLevels, see docs/contribute/formats.md")
			.containsExactlyElementsOf(Files.readAllLines(Path.of("src/test/resources/entry-fields.txt")));
	}

	@Test
	void entryAboveTheActiveLevelIsNotAdmitted() {
		EntryLevels levels = new EntryLevels(List.of(new EntryLevels.Addition("put", 2, InternalRaftRequest::hasPut)));
		AtomicInteger active = new AtomicInteger(1);
		ProposalAdmission admission = new ProposalAdmission(LogLimits.DEFAULTS.withFormat(levels, active::get),
				new ProposalMetrics(RequestKind.names()));
		List<Object> outcomes = new ArrayList<>();
		Completion completion = Completion.of(outcomes::add, outcomes::add);
		InternalRaftRequest put = InternalRaftRequest.newBuilder().setPut(PutRequest.getDefaultInstance()).build();
		assertThat(admission.admit(put, completion)).isNull();
		assertThat(outcomes).singleElement().asString().contains("needs a higher format level");
		active.set(2);
		assertThat(admission.admit(put, completion)).isNotNull();
	}

	private static void describe(Descriptors.Descriptor message, Map<String, String> types) {
		List<FieldDescriptor> fields = message.getFields()
			.stream()
			.filter(EntryLevelsTests::belongsToFirstLevel)
			.toList();
		String line = message.getFullName()
				+ fields.stream().map(EntryLevelsTests::describe).collect(Collectors.joining());
		if (types.put(message.getFullName(), line) == null) {
			fields.stream()
				.filter((field) -> field.getType() == FieldDescriptor.Type.MESSAGE)
				.forEach((field) -> describe(field.getMessageType(), types));
		}
	}

	private static String describe(FieldDescriptor field) {
		String values = (field.getType() != FieldDescriptor.Type.ENUM) ? ""
				: field.getEnumType()
					.getValues()
					.stream()
					.filter(EntryLevelsTests::belongsToFirstLevel)
					.map(Descriptors.EnumValueDescriptor::getNumber)
					.toList()
					.toString();
		return " " + field.getName() + "=" + field.getNumber() + values;
	}

	private static boolean belongsToFirstLevel(Descriptors.GenericDescriptor part) {
		return EntryLevels.CURRENT.additions().stream().noneMatch((added) -> added.name().equals(part.getFullName()));
	}

}
