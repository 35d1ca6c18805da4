package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.server.FileTrees;
import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Replicas whose data has parted, or seems to be alone. */
@Tag("more-integration")
@Timeout(600)
class TwoHistoriesTests {

	private final ReplicaTemplate template = new ReplicaTemplate();

	@TempDir
	Path directory;

	@Test
	void forcingIsNeitherAdvisedNorDoneWhileOthersRefuseTheSecret() {
		try (ServerCluster cluster = start()) {
			TlsOptions usual = this.template.tls;
			cluster.stop(2);
			this.template.tls = ClusterSecret.of("Zr4+1cV8nBxM5qWeRtYuIoPaSdFgHjKl9zXcVbNm0aQ=")
				.options(false)
				.toBuilder()
				.tlsForAllUrls(true)
				.build();
			this.template.forced = "app-2";
			cluster.launch(2);
			cluster.awaitWarning(2, "No cluster is forced, since a server at");
			assertThat(cluster.view(2).warnings()).noneMatch((text) -> text.contains("force-new-cluster=app"));
			cluster.put(0, "key");
			this.template.tls = usual;
			cluster.restart(2);
			cluster.awaitVoters(3);
			assertThat(cluster.has(2, "key")).isTrue();
			assertNothingIsSetAside(cluster);
		}
	}

	@Test
	void aForcedClusterDoesNotReplaceAMajorityThatHasWrittenSince() {
		try (ServerCluster cluster = start()) {
			cluster.stop(0, 1, 2);
			this.template.forced = "app-2";
			cluster.launch(2);
			cluster.put(2, "forced");
			long token = cluster.get(2).status().revision();
			cluster.stop(2);
			this.template.forced = null;
			cluster.launch(0, 1);
			cluster.put(0, "majority");
			cluster.launch(2);
			discardWritesOf("app-2", cluster);
			assertThat(cluster.has(2, "majority")).isTrue();
			assertThat(cluster.has(2, "forced")).isFalse();
			assertThat(cluster.get(0).status().compactRevision()).isGreaterThan(token);
		}
	}

	@Test
	void aMemberThatReturnsAfterAForceKeepsItsFurtherWrites() {
		try (ServerCluster cluster = start()) {
			cluster.stop(2);
			cluster.put(0, "further");
			cluster.stop(0, 1);
			this.template.forced = "app-2";
			cluster.launch(2);
			cluster.put(2, "forced");
			cluster.launch(0, 1);
			discardWritesOf("app-2", cluster);
			assertThat(cluster.has(2, "further")).isTrue();
		}
	}

	@Test
	void theDataOfARemovedMemberIsRestoredIfItIsTheLastCopy() throws IOException {
		try (ServerCluster cluster = start()) {
			// Without the autopilot, the data of a removed member stays in place.
			cluster.stop(2);
			this.template.autopilot = false;
			cluster.launch(2);
			cluster.put(2, "last");
			ManagedChannel channel = cluster.channel(2);
			MemberRemoveRequest removal = MemberRemoveRequest.newBuilder()
				.setID(cluster.get(2).status().memberId())
				.build();
			await("the removal").ignoreExceptionsInstanceOf(StatusRuntimeException.class)
				.until(() -> !cluster.get(2).health().up()
						|| ClusterGrpc.newBlockingStub(channel).memberRemove(removal) == null);
			channel.shutdownNow();
			cluster.stop(2);
			cluster.lose(0, 1);
			this.template.autopilot = true;
			this.template.forced = "app-2";
			cluster.launch(0, 1, 2);
			cluster.awaitWarning(2, "save its data with 'etcd data snapshot'");

			cluster.stop(2);
			this.template.snapshot = new KvDataDirectory(cluster.directory(2), null)
				.saveSnapshot(this.directory.resolve("last.db"))
				.file();
			FileTrees.delete(cluster.directory(2));
			cluster.lose(0, 1);
			this.template.forced = null;
			cluster.startAll();
			cluster.awaitVoters(3);
			assertThat(cluster.has(0, "last")).isTrue();
		}
	}

	@ParameterizedTest
	@CsvSource({ "app-0, false", "'app-1, app-2', true" })
	void aMemberThatCanProveALossKeepsItsDataUntilTheOperatorDecides(String losers, boolean kept) {
		try (ServerCluster cluster = start()) {
			cluster.stop(2, 1);
			FileTrees.copy(cluster.directory(1), this.directory.resolve("copy"));
			cluster.launch(1);
			cluster.put(0, "key");
			long token = cluster.get(0).status().revision();
			cluster.stop(0);
			cluster.lose(1);
			FileTrees.copy(this.directory.resolve("copy"), cluster.directory(1));
			cluster.launch(1, 2);
			assertThat(cluster.has(1, "key")).isFalse();
			cluster.launch(0);
			cluster.awaitWarning(0, "This member keeps its data (revision " + token);
			await("higher revisions").until(() -> cluster.get(1).status().compactRevision() > token);
			cluster.put(1, "the majority goes on");
			assertThat(cluster.get(0).health().reason()).contains("keeps its data");
			await("the choices").until(() -> cluster.view(0).warnings().toString(),
					(text) -> text.matches(".*of app-0 \\(revision %d, last write at or after \\S+, not serving\\), "
						.concat("set .* of app-1, app-2 \\(revision \\d+, last write at or after \\S+, serving\\).*")
						.formatted(token)));
			long last = cluster.get(1).status().revision();
			discardWritesOf(losers, cluster);
			assertThat(cluster.has(2, "key")).isEqualTo(kept);
			assertThat(cluster.get(2).status().revision()).isGreaterThan(last);
		}
	}

	/** Each side has one election, so that their entries get the same terms. */
	@Test
	void logsWithTheSameTermsAreNotMixed() {
		try (ServerCluster cluster = start()) {
			cluster.isolate(0, 1, 2);
			cluster.stop(0, 1, 2);
			FileTrees.copy(cluster.directory(1), this.directory.resolve("copy"));
			writeWithMember1(cluster, 0, 3);
			FileTrees.delete(cluster.directory(1));
			FileTrees.copy(this.directory.resolve("copy"), cluster.directory(1));
			writeWithMember1(cluster, 2, 8);
			cluster.launch(0, 1);
			cluster.awaitWarning(0, "Two copies of the store have diverged");
			cluster.launch(2);
			cluster.put(2, "later");
			discardWritesOf("app-1, app-2", cluster);
			assertThat(cluster.has(1, "0/2")).isTrue();
			assertThat(cluster.has(1, "2/7")).isFalse();
		}
	}

	private static void writeWithMember1(ServerCluster cluster, int replica, int keys) {
		cluster.launch(replica, 1);
		IntStream.range(0, keys).forEach((key) -> cluster.put(replica, replica + "/" + key));
		assertThat(cluster.has(1, replica + "/0")).isTrue();
		cluster.isolate(replica);
		cluster.stop(1, replica);
	}

	private ServerCluster start() {
		ServerCluster cluster = new ServerCluster(this.directory, 3).customize(this.template.voters(3));
		cluster.startAll();
		cluster.put(2, "common");
		cluster.awaitVoters(3);
		return cluster;
	}

	/** Waits until all replicas report the conflict, and follows their advice. */
	private void discardWritesOf(String names, ServerCluster cluster) {
		Pattern advice = Pattern
			.compile("of " + names + " \\(revision [^)]+\\), set 'kv.server.store.discard-history=([^']+)'");
		for (int replica : List.of(0, 1, 2)) {
			KvClusterStatus status = await("the advice").until(() -> cluster.view(replica),
					(each) -> advice.matcher(each.warnings().toString()).find());
			assertThat(status.decisionNeeded()).isTrue();
			this.template.discarded = advice.matcher(status.warnings().toString())
				.results()
				.map((each) -> each.group(1))
				.toList();
		}
		assertNothingIsSetAside(cluster);
		cluster.stop(0, 1, 2);
		try (LogMessages log = new LogMessages("dev.kvserver")) {
			cluster.startAll();
			cluster.awaitVoters(3);
			await("the advice to remove the setting").until(() -> log.count("those writes have been given up") == 3);
			assertThat(log.contain("no conflict")).isFalse();
		}
	}

	private static void assertNothingIsSetAside(ServerCluster cluster) {
		IntStream.range(0, 3)
			.forEach((replica) -> assertThat(cluster.directory(replica).resolve("set-aside")).doesNotExist());
	}

}
