package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.internal.shared.report.Reports;
import org.junit.jupiter.api.Test;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.context.annotation.ImportRuntimeHints;

import static org.assertj.core.api.Assertions.assertThat;

class ServerRuntimeHintsTests {

	private final RuntimeHints hints = new RuntimeHints();

	ServerRuntimeHintsTests() {
		new ServerRuntimeHints().registerHints(this.hints, getClass().getClassLoader());
	}

	@Test
	void hintsAreImportedByTheAutoConfiguration() {
		assertThat(KvServerAutoConfiguration.class.getAnnotation(ImportRuntimeHints.class).value())
			.containsExactly(ServerRuntimeHints.class);
	}

	@Test
	void messagesBuildersAndEnumsCanBeAccessedByReflection() {
		for (Class<?> type : new Class<?>[] { RangeRequest.class, RangeRequest.Builder.class,
				RangeRequest.SortOrder.class, TxnRequest.class, Compare.class, Compare.CompareResult.class,
				KeyValue.class, Event.class, Event.EventType.class, AlarmType.class, LockRequest.class,
				OverviewResponse.class }) {
			assertThat(RuntimeHintsPredicates.reflection()
				.onType(type)
				.withMemberCategory(MemberCategory.INVOKE_PUBLIC_METHODS)).as(type.getName()).accepts(this.hints);
		}
	}

	@Test
	void statusOfTheBackupsCanBeWrittenAsJson() {
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(Reports.KvBackupStatus.class, "timeline"))
			.accepts(this.hints);
	}

	@Test
	void filesOfTheConsoleAreResources() {
		assertThat(RuntimeHintsPredicates.resource().forResource("dev/kvserver/console/web/lib/lit/index.js"))
			.accepts(this.hints);
	}

	@Test
	void nativeLibraryOfTheStoreAndTheProtosAreResources() {
		assertThat(RuntimeHintsPredicates.resource().forResource("librocksdbjni-linux64.so")).accepts(this.hints);
		assertThat(RuntimeHintsPredicates.resource().forResource("etcdserverpb/rpc.proto")).accepts(this.hints);
	}

}
