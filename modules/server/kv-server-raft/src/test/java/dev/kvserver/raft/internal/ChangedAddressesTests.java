package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Members that keep their data, and get other peer URLs. */
@Timeout(300)
class ChangedAddressesTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final ReplicaTemplate template = new ReplicaTemplate();

	@Test
	@Tag("integration")
	void theAutopilotFollowsTheConfiguration(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 3).customize(this.template.voters(3));
				LogMessages log = new LogMessages("dev.kvserver")) {
			cluster.startAll();
			List<Long> ids = cluster.awaitVoters(3).members().stream().map(MemberStatus::id).toList();
			cluster.put(0, "key");
			List<String> before = cluster.urls(0);

			// All move at once, and forcing a cluster is not needed.
			cluster.stop(0, 1, 2);
			cluster.move((replica) -> replica + 11);
			this.template.forced = "app-0";
			cluster.startAll();
			assertThat(awaitConfiguredUrls(cluster)).isEqualTo(ids);
			cluster.awaitWarning(0, "has no further effect, since the cluster has had a leader");
			assertThat(log.count("have changed from " + before + " to " + cluster.urls(0))).isOne();

			// Each gets the address of another one.
			cluster.stop(0, 1, 2);
			cluster.move((replica) -> (replica + 1) % 3 + 11);
			this.template.forced = null;
			cluster.startAll();
			assertThat(awaitConfiguredUrls(cluster)).isEqualTo(ids);

			// One after the other moves, and the last one loses its volume.
			cluster.move((replica) -> replica + 21);
			cluster.restart(0);
			cluster.restart(1);
			cluster.lose(2);
			cluster.launch(2);
			assertThat(awaitConfiguredUrls(cluster)).startsWith(ids.get(0), ids.get(1));
			assertThat(cluster.has(2, "key")).isTrue();
		}
	}

	@Test
	@Tag("more-integration")
	void aLostMachineIsReplacedAtAnotherAddressWhileTheOthersRun(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 3).customize(this.template.voters(3))) {
			cluster.startAll();
			long lost = cluster.awaitVoters(3).members().get(2).id();
			cluster.put(0, "key");
			cluster.lose(2);
			cluster.move((replica) -> (replica == 2) ? 13 : replica + 1);
			cluster.launch(2);
			updatePeerUrl(cluster.channel(0), lost, cluster.url(2));
			assertThat(awaitConfiguredUrls(cluster)).doesNotContain(lost);
			cluster.stop(0);
			assertThat(cluster.has(2, "key")).isTrue();
		}
	}

	/** Returns the ids of the members. */
	private static List<Long> awaitConfiguredUrls(ServerCluster cluster) {
		List<List<String>> urls = IntStream.range(0, 3).mapToObj(cluster::urls).toList();
		await("the new URLs").until(() -> cluster.view(0).members().stream().map(MemberStatus::peerUrls).toList(),
				urls::equals);
		return cluster.awaitVoters(3).members().stream().map(MemberStatus::id).toList();
	}

	@Test
	@Tag("more-integration")
	void withoutTheAutopilotTheLogHasTheCommand(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 3).startAll();
				LogMessages log = new LogMessages("dev.kvserver")) {
			cluster.get(cluster.leader()).store().put("key", ByteString.EMPTY, TIMEOUT);
			String before = cluster.url(0);
			cluster.kill(0, 1, 2);
			cluster.move((member) -> member + 11);
			cluster.startAll();
			assertThat(cluster.get(cluster.leader()).store().get("key", TIMEOUT)).isNotNull();
			cluster.running().forEach((member) -> followAdvice(cluster, member, log));
			assertThat(log.count("have changed from [" + before + "] to [" + cluster.url(0) + "]")).isOne();
			int leader = cluster.leader();
			// A follower can apply its update before the leader does.
			assertThat(cluster.has(leader, "key")).isTrue();
			assertThat(cluster.get(leader).status().members()).flatMap(Member::getPeerURLsList)
				.containsExactlyInAnyOrder(cluster.url(0), cluster.url(1), cluster.url(2));
		}
	}

	@Test
	@Tag("more-integration")
	void aSingleServerThatCanGrowReportsItsMove(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 0);
				LogMessages log = new LogMessages("dev.kvserver")) {
			cluster.launchAlone(cluster.add());
			cluster.stop(0);
			cluster.move((member) -> member + 11);
			cluster.launchAlone(0);
			followAdvice(cluster, 0, log);
			cluster.stop(0);
			cluster.launchAlone(0);
			assertThat(log.count("have changed from")).isOne();
		}
	}

	private static void followAdvice(ServerCluster cluster, int member, LogMessages log) {
		long id = cluster.get(member).status().memberId();
		await("the advice")
			.until(() -> log.contain("'etcdctl member update %x --peer-urls=%s'".formatted(id, cluster.url(member))));
		updatePeerUrl(cluster.channel(member), id, cluster.url(member));
	}

	/** Closes the channel afterwards. */
	private static void updatePeerUrl(ManagedChannel channel, long id, String url) {
		try {
			assertThat(ClusterGrpc.newBlockingStub(channel)
				.memberUpdate(MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(url).build())
				.getMembersList()).isNotEmpty();
		}
		finally {
			channel.shutdownNow();
		}
	}

}
