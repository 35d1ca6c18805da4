package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.server.FileTrees;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Release;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Upgrades and rollbacks between invented releases. */
@Tag("integration")
class FormatLevelTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	/** Longer than the interval at which the leader checks the builds. */
	private static final Duration CHECK = Duration.ofMillis(1_200);

	private static final String ADVICE = "To raise it, set 'kv.server.max-format-level=2'";

	@Test
	void singleServerGoesOneReleaseBackButNotTwo(@TempDir Path directory) throws IOException {
		KvServerOptions.Builder builder = KvServerOptions.builder().dataDirectory(directory);
		KvServerOptions options = builder.build();
		KvServerOptions held = builder.maxFormatLevel(1).build();
		assertThat(writeWith(Release.SECOND, options)).isOne();
		assertThat(writeWith(Release.THIRD, held)).isOne();
		assertThat(writeWith(Release.FIRST, options)).isOne();
		assertRefused(directory, () -> writeWith(Release.FOURTH, options), "SECOND", "FOURTH", "too new");
		assertThat(writeWith(Release.THIRD, options)).as("after a rollback to the first release").isOne();
		assertThat(writeWith(Release.FIRST, options)).isOne();
		assertThat(writeWith(Release.SECOND, options)).isOne();
		assertThat(writeWith(Release.THIRD, held)).isOne();
		assertThat(writeWith(Release.THIRD, options)).isEqualTo(2);
		assertThat(writeWith(Release.SECOND, held)).isEqualTo(2);
		assertRefused(directory, () -> writeWith(Release.FIRST, options), "THIRD", "FIRST", "too old");
		try (KvServer server = Release.FOURTH.open(options)) {
			assertThat(server.status().revision()).isEqualTo(10);
		}
		assertThat(writeWith(Release.THIRD, KvServerOptions.builder().build())).as("in memory").isEqualTo(2);
	}

	@Test
	void singleServerThatSkipsAReleaseCanBeRolledBack(@TempDir Path directory) {
		KvServerOptions.Builder builder = KvServerOptions.builder().dataDirectory(directory);
		KvServerOptions options = builder.build();
		try (LogMessages log = new LogMessages("dev.kvserver")) {
			assertThat(Stream.of(Release.FIRST, Release.THIRD, Release.THIRD, Release.FIRST, Release.THIRD)
				.map((release) -> writeWith(release, options))).containsOnly(1);
			assertThat(log.count(ADVICE)).isEqualTo(3);
			assertThat(writeWith(Release.THIRD, builder.maxFormatLevel(2).build())).isEqualTo(2);
			assertThat(writeWith(Release.FOURTH, options)).isEqualTo(2);
		}
	}

	@Test
	void clusterThatSkipsAReleaseCanBeRolledBack(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 2).customize(new ReplicaTemplate().voters(2))) {
			start(cluster, Release.FIRST, 0, 1);
			cluster.put(0, "key");
			for (int restart = 0; restart < 2; restart++) {
				try (LogMessages log = new LogMessages("dev.kvserver")) {
					cluster.stop(0, 1);
					start(cluster, Release.THIRD, 0, 1);
					await("the advice").until(() -> log.contain(ADVICE));
				}
			}
			cluster.stop(1);
			start(cluster, Release.FIRST, 1);
			assertThat(cluster.has(1, "key")).isTrue();
			cluster.openWith((replica, options) -> Release.THIRD.open(options.maxFormatLevel(2).build()));
			cluster.restart(0);
			cluster.restart(1);
			await("level 2").until(() -> ServerInternals.of(cluster.get(0)).formats().level() == 2);
		}
	}

	@Test
	void levelRisesWhenAllMembersAreReady(@TempDir Path directory) throws IOException {
		try (ServerCluster cluster = new ServerCluster(directory, 4).customize(new ReplicaTemplate().voters(3))) {
			start(cluster, Release.THIRD, 0, 1, 3);
			start(cluster, Release.SECOND, 2);
			long memberId = cluster.awaitVoters(3).members().get(2).id();
			cluster.put(2, "key");
			assertLevelStays(cluster, "while a member is old");
			await("the build of the member on the others").until(() -> Stream.of(0, 1, 3)
				.map((replica) -> ServerInternals.of(cluster.get(replica)).formats().members().get(memberId))
				.allMatch(new KvBuild("SECOND", 1, 1, 2)::equals));
			cluster.stop(2);
			assertLevelStays(cluster, "while a member is down");
			cluster.openWith((replica, options) -> Release.THIRD.open(options.maxFormatLevel(1).build()));
			cluster.launch(2);
			cluster.awaitVoters(3);
			assertLevelStays(cluster, "while the option holds it");

			cluster.stop(2, 3);
			start(cluster, Release.FIRST, 3);
			start(cluster, Release.THIRD, 2);
			await("level 2").until(() -> Stream.of(0, 1, 2, 3)
				.allMatch((each) -> ServerInternals.of(cluster.get(each)).formats().level() == 2));
			await("the old replica is not ready").until(() -> cluster.get(3).health().reason().contains("too old"));
			assertThatThrownBy(ServerInternals.of(cluster.get(3))::requireMember)
				.isInstanceOf(UnsupportedFormatException.class);

			cluster.stop(2, 3);
			assertRefused(cluster.directory(2), () -> start(cluster, Release.FIRST, 2), "THIRD", "FIRST", "too old");
			start(cluster, Release.SECOND, 2);
			assertThat(cluster.awaitVoters(3).members().get(2).id()).isEqualTo(memberId);
			assertThat(cluster.has(2, "key")).isTrue();
			assertThat(cluster.directory(2).resolve("set-aside")).doesNotExist();

			cluster.lose(2);
			await("a refusal without data").untilAsserted(() -> assertThatThrownBy(() -> {
				// It only learns the level at its start if there is a leader.
				start(cluster, Release.FIRST, 2);
				cluster.stop(2);
			}).isInstanceOf(UnsupportedFormatException.class).hasMessageContainingAll("THIRD", "FIRST"));
			assertThat(cluster.view(0).members()).extracting(KvClusterStatus.MemberStatus::id).contains(memberId);
		}
	}

	@Test
	void addedMemberNeedsTheLevelAndTakesItFromASnapshot(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			cluster.openWith((member, options) -> Release.THIRD.open(options.build()));
			cluster.launch(cluster.add());
			await("level 2").until(() -> ServerInternals.of(cluster.get(0)).formats().level() == 2);
			cluster.shortenLog(0);
			cluster.shortenLog(0);
			addLearner(cluster);

			cluster.openWith((member, options) -> Release.FIRST.open(options.build()));
			cluster.launch(1, (peers) -> peers.existing(true));
			await("the refusal")
				.untilAsserted(() -> assertThatThrownBy(ServerInternals.of(cluster.get(1))::requireMember)
					.isInstanceOf(UnsupportedFormatException.class)
					.hasMessageContainingAll("level 2", "FIRST"));
			await("the reason").until(() -> cluster.get(1).health().reason().contains("The data is intact"));
			cluster.stop(1);
			assertThat(cluster.directory(1).resolve("meta")).content().contains("level 1");

			cluster.openWith((member, options) -> Release.SECOND.open(options.build()));
			cluster.launch(1, (peers) -> peers.existing(true));
			await("level 2").until(() -> ServerInternals.of(cluster.get(1)).formats().level() == 2);
			assertThat(cluster.directory(1).resolve("meta")).content().contains("level 2");
		}
	}

	private static void addLearner(ServerCluster cluster) {
		MemberAddRequest request = MemberAddRequest.newBuilder()
			.addPeerURLs(cluster.url(cluster.add()))
			.setIsLearner(true)
			.build();
		ManagedChannel channel = cluster.channel(0);
		try {
			assertThat(ClusterGrpc.newBlockingStub(channel).memberAdd(request).getMembersList()).hasSize(2);
		}
		finally {
			channel.shutdownNow();
		}
	}

	/** Returns the active level. */
	private static int writeWith(Release release, KvServerOptions options) {
		try (KvServer server = release.open(options)) {
			server.store().put("key", ByteString.EMPTY, TIMEOUT);
			return ServerInternals.of(server).formats().level();
		}
	}

	private static void start(ServerCluster cluster, Release release, int... replicas) {
		cluster.openWith((replica, options) -> release.open(options.build()));
		cluster.launch(replicas);
	}

	private static void assertLevelStays(ServerCluster cluster, String when) {
		cluster.put(0, when);
		await("level 1 " + when).during(CHECK).until(() -> ServerInternals.of(cluster.get(0)).formats().level() == 1);
	}

	private static void assertRefused(Path directory, Runnable start, String... words) throws IOException {
		Map<Path, String> before = FileTrees.describe(directory);
		assertThatThrownBy(start::run).isInstanceOf(UnsupportedFormatException.class).hasMessageContainingAll(words);
		assertThat(FileTrees.describe(directory)).isEqualTo(before);
	}

}
