package dev.kvserver.raft.internal;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.report.KvClusterStatus.Role;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Replicas that lose their data, change in number, and lose their majority. */
@Timeout(600)
class AutopilotTests {

	private final ReplicaTemplate template = new ReplicaTemplate();

	@TempDir
	Path directory;

	@Test
	@Tag("more-integration")
	void aReplicaBeyondTheSizeIsAClientWithoutData() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 4).customize(this.template.voters(3))) {
			cluster.startAll();
			assertThat(cluster.awaitVoters(3).failuresTolerated()).isOne();
			cluster.put(3, "key");
			assertThat(cluster.has(0, "key")).isTrue();
			assertThat(cluster.view(3).role()).isEqualTo(Role.CLIENT);
			assertThat(cluster.directory(3)).doesNotExist();
			await().until(() -> probe(cluster.get(3), "/readyz").startsWith("200"));
			cluster.stop(0);
			cluster.awaitWarning(3, "The cluster can bear no further failure. Missing: app-0");
			assertThat(cluster.has(3, "key")).isTrue();
			assertThat(probe(cluster.get(3), "/readyz/fault_tolerance")).startsWith("503");
			cluster.stop(1);
			await().until(() -> cluster.view(3).failuresTolerated() == -1);
			cluster.awaitWarning(3, "has no majority");
			cluster.awaitWarning(2, "has no majority");
			for (int replica : List.of(2, 3)) {
				assertThat(probe(cluster.get(replica), "/readyz")).startsWith("503")
					.contains("has no majority. Waiting for app-0");
			}
			assertThat(probe(cluster.get(3), "/livez")).startsWith("200");
		}
	}

	private static String probe(KvServer server, String path) throws IOException {
		InetSocketAddress address = server.addresses().get(0);
		URI uri = URI.create("http://" + address.getHostString() + ":" + address.getPort() + path);
		HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
		try {
			int status = connection.getResponseCode();
			return status + " " + ((status == 200) ? ""
					: new String(connection.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
		}
		finally {
			connection.disconnect();
		}
	}

	@Test
	@Tag("integration")
	void membersWithLostAndDamagedDataAreReplaced() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).customize(this.template.voters(3))) {
			cluster.startAll();
			List<Long> before = ids(cluster.awaitVoters(3));
			cluster.put(0, "key");
			ServerInternals.of(cluster.get(2)).controls().alarm(AlarmType.NOSPACE, true, Duration.ofMinutes(1));
			cluster.lose(2);
			cluster.launch(2);
			assertThat(cluster.has(2, "key")).isTrue();
			cluster.put(2, "when the alarm of the lost member has ended");
			await().until(() -> !ids(cluster.awaitVoters(3)).contains(before.get(2)));
			cluster.stop(1);
			Files.writeString(cluster.directory(1).resolve("progress"), "damaged");
			cluster.launch(1);
			await().until(() -> !ids(cluster.awaitVoters(3)).contains(before.get(1)));
			assertThat(cluster.directory(1).resolve("set-aside")).isDirectoryRecursivelyContaining("glob:**/meta");
			cluster.stop(0);
			assertThat(cluster.has(1, "key")).isTrue();
		}
	}

	@Test
	@Tag("more-integration")
	void aDeadMemberThatKeepsAnotherOneFromJoiningIsNamed() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 4).customize(this.template.voters(3))) {
			cluster.startAll();
			long dead = ids(cluster.awaitVoters(3)).get(2);
			cluster.lose(2);
			this.template.voters(4);
			cluster.stop(3, 1, 0);
			cluster.launch(0, 1, 3);

			cluster.awaitWarning(3, "app-3 (waits to be added)");
			cluster.awaitWarning(3, "Start app-2, or run 'etcdctl member remove %x'".formatted(dead));

			ManagedChannel channel = cluster.channel(0);
			try {
				// As in etcd, the others must have been connected for five seconds.
				await("the removal").ignoreException(StatusRuntimeException.class)
					.until(() -> ClusterGrpc.newBlockingStub(channel)
						.memberRemove(MemberRemoveRequest.newBuilder().setID(dead).build())
						.hasHeader());
			}
			finally {
				channel.shutdownNow();
			}
			await("the new member").until(() -> cluster.view(3).role() == Role.VOTER);
		}
	}

	@Test
	@Tag("more-integration")
	void theOptionThatForcesAClusterWithoutAutopilotIsIgnored() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 2).customize(this.template.voters(2))) {
			cluster.startAll();
			List<Long> before = ids(cluster.awaitVoters(2));
			cluster.openWith((replica, options) -> {
				ClusterOptions configured = options.build().cluster();
				PeerOptions forcing = requireNonNull(configured.peers()).toBuilder().forceNewCluster(true).build();
				return KvServer.open(options.cluster(configured.toBuilder().peers(forcing).build()).build());
			});
			cluster.restart(0);
			cluster.put(0, "key");
			assertThat(cluster.get(0).status().members()).hasSize(2);
			assertThat(ids(cluster.awaitVoters(2))).isEqualTo(before);
		}
	}

	private static List<Long> ids(KvClusterStatus status) {
		return status.members().stream().map(MemberStatus::id).toList();
	}

	@Test
	@Tag("more-integration")
	void theSizeChangesWhenTheLastReplicaIsUpdated() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).customize(this.template.voters(1))) {
			cluster.start(2, 1, 0);
			cluster.awaitVoters(1);
			cluster.put(2, "key");
			for (int[] sizes : new int[][] { { 1, 3 }, { 3, 1 } }) {
				this.template.size = sizes[1];
				cluster.restart(2);
				cluster.restart(1);
				cluster.awaitWarning(1, "different sizes");
				cluster.awaitVoters(sizes[0]);
				cluster.restart(0);
				cluster.awaitVoters(sizes[1]);
				assertThat(cluster.has(2, "key")).isTrue();
			}
			await().until(() -> cluster.view(2).role() == Role.CLIENT);
		}
	}

	@Test
	@SuppressWarnings("try") // the connection is only held
	@Tag("more-integration")
	void aNewReplicaStartsAlthoughItsFirstPollHasMissedTheCluster() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 4).customize(this.template.voters(2))) {
			cluster.start(3, 2, 1, 0);
			cluster.put(0, "key");
			cluster.awaitVoters(2);
			cluster.stop(3, 2, 1, 0);
			this.template.size = 4;
			CompletableFuture<?> started;
			// The poll waits for this port, while the members return.
			try (ServerSocket silent = new ServerSocket()) {
				silent.bind(cluster.address(3));
				started = CompletableFuture.runAsync(() -> cluster.launch(2), (task) -> new Thread(task).start());
				try (Socket clusterView = silent.accept()) {
					cluster.launch(0, 1);
				}
			}
			started.join();
			assertThat(cluster.has(2, "key")).isTrue();
		}
	}

	@Test
	@Tag("more-integration")
	void aLostMajorityIsOnlyRecoveredOnANamedMemberWithData() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).customize(this.template.voters(3))) {
			cluster.startAll();
			cluster.awaitVoters(3);
			cluster.stop(2);
			cluster.put(1, "key");
			cluster.stop(1);
			cluster.lose(0);
			this.template.forced = "app-0";
			cluster.launch(1, 0);
			cluster.awaitWarning(0, "it has no data, so no cluster is forced");
			cluster.awaitWarning(0, "app-1 has the newest data");
			cluster.stop(0, 1);
			this.template.forced = "app-1";
			cluster.launch(0, 1);
			await().until(() -> cluster.view(1).leaderId() != 0);
			cluster.launch(2);
			List<Long> ids = ids(cluster.awaitVoters(3));
			assertThat(cluster.has(2, "key")).isTrue();
			assertThat(cluster.directory(2).resolve("set-aside")).isDirectoryRecursivelyContaining("glob:**/meta");
			cluster.stop(0, 1, 2);
			cluster.launch(1);
			cluster.awaitWarning(1, "has no further effect");
			cluster.launch(0, 2);
			assertThat(ids(cluster.awaitVoters(3))).isEqualTo(ids);
		}
	}

	@Test
	@Tag("more-integration")
	void stateExistingFormsNoEmptyClusterButRestoresASnapshot() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).customize(this.template.voters(3))) {
			cluster.startAll();
			cluster.put(0, "saved");
			Path snapshot = cluster.get(0).saveSnapshot(this.directory.resolve("backup.db")).file();
			this.template.existing = true;
			cluster.lose(0, 1, 2);
			assertThatExceptionOfType(MembershipException.class).isThrownBy(() -> cluster.launch(0))
				.withMessageContaining("no member of the existing cluster");
			this.template.snapshot = snapshot;
			cluster.launch(0, 1, 2);
			cluster.awaitVoters(3);
			cluster.put(0, "later");
			assertThat(cluster.has(2, "saved") && cluster.has(1, "later")).isTrue();
		}
	}

	@Test
	@Tag("more-integration")
	void aSnapshotIsOnlyRestoredWhileNoReplicaHasData() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).customize(this.template.voters(3))) {
			cluster.startAll();
			cluster.put(0, "saved");
			cluster.awaitVoters(3);
			this.template.snapshot = cluster.get(0).saveSnapshot(this.directory.resolve("backup.db")).file();
			cluster.lose(0, 1);
			cluster.launch(0, 1);
			cluster.awaitWarning(0, "forms no new cluster, since there is data on app-2");
			cluster.lose(2);
			cluster.launch(2);
			long replaced = ids(cluster.awaitVoters(3)).get(2);
			cluster.put(0, "later");
			assertThat(cluster.get(0).status().compactRevision()).as("the revision of the recovery")
				.isGreaterThan(1_000_000);
			cluster.restart(1);
			cluster.lose(2);
			cluster.launch(2);
			await().until(() -> !ids(cluster.awaitVoters(3)).contains(replaced));
			assertThat(cluster.has(2, "saved") && cluster.has(1, "later")).isTrue();
		}
	}

}
