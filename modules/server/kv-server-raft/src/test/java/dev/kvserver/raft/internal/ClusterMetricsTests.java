package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The metrics of etcd about other members, with the labels of etcd. */
class ClusterMetricsTests {

	@TempDir
	private Path directory;

	@Test
	@Tag("integration")
	void messagesFailuresAndSnapshotsAreCounted() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).startAll()) {
			int leader = cluster.leader();
			int follower = cluster.follower();
			String from = Long.toHexString(cluster.get(leader).status().memberId());
			String to = Long.toHexString(cluster.get(follower).status().memberId());
			Member sender = new Member(cluster, leader);
			Member receiver = new Member(cluster, follower);
			sender.await("etcd_network_peer_sent_bytes_total", "To", to);
			sender.await("etcd_network_peer_received_bytes_total", "From", to);
			receiver.await("etcd_network_peer_received_bytes_total", "From", from);
			sender.await("etcd_network_peer_round_trip_time_seconds", "To", to);
			sender.await("etcd_network_active_peers", "Local", from, "Remote", to);
			assertThat(sender.value("etcd_network_active_peers", "Local", from, "Remote", from)).isNegative();

			long id = cluster.get(follower).status().memberId();
			Waiting.await("a response").until(() -> cluster.get(leader).status().responding().contains(id));
			assertThat(cluster.get(follower).status().responding()).isEmpty();

			cluster.isolate(follower);
			Waiting.await("no response").until(() -> !cluster.get(leader).status().responding().contains(id));
			sender.await("etcd_network_disconnected_peers_total", "Local", from, "Remote", to);
			sender.await("etcd_network_peer_sent_failures_total", "To", to);
			sender.await("etcd_network_peer_received_failures_total", "From", to);
			assertThat(sender.value("etcd_network_active_peers", "Local", from, "Remote", to)).isZero();
			cluster.shortenLog(leader);
			cluster.shortenLog(leader);
			// The log is only truncated after the second mark has appeared.
			cluster.shortenLog(leader);
			cluster.heal();
			sender.await("etcd_network_snapshot_send_success", "To", to);
			sender.await("etcd_network_snapshot_send_total_duration_seconds", "To", to);
			receiver.await("etcd_network_snapshot_receive_success", "From", from);
			receiver.await("etcd_snap_db_save_total_duration_seconds");
			receiver.await("etcd_snap_db_fsync_duration_seconds");
			sender.await("etcd_snap_fsync_duration_seconds");
			assertThat(sender.value("etcd_network_snapshot_send_inflights_total", "To", to)).isZero();
		}
	}

	@Test
	@Tag("more-integration")
	void callsWithoutAMajorityAreCounted() {
		AtomicLong ahead = new AtomicLong();
		try (ServerCluster cluster = new ServerCluster(this.directory, 0)) {
			cluster.customize((options) -> options.clock(() -> System.nanoTime() + ahead.get()));
			IntStream.range(0, 2).forEach((any) -> cluster.add());
			cluster.startAll();
			int leader = cluster.leader();
			write(cluster, leader);
			Member member = new Member(cluster, leader);
			List<String> names = List.of("etcd_server_proposals_failed_total", "etcd_server_slow_read_indexes_total",
					"etcd_server_read_indexes_failed_total");
			Map<String, Double> before = names.stream().collect(Collectors.toMap((name) -> name, member::value));
			cluster.isolate(cluster.follower());
			KvStore store = cluster.get(leader).store();
			ByteString key = ByteString.copyFromUtf8("key");
			List<CompletableFuture<?>> calls = List.of(store.put(PutRequest.newBuilder().setKey(key).build()),
					store.range(RangeRequest.newBuilder().setKey(key).build()));
			Waiting.await("the failures").until(() -> {
				ahead.addAndGet(TimeUnit.SECONDS.toNanos(10));
				return calls.stream().allMatch(CompletableFuture::isCompletedExceptionally);
			});
			before.forEach((name, value) -> Waiting.await(name).until(() -> member.value(name) > value));
		}
	}

	@Test
	@Tag("more-integration")
	void memberThatWasAwayReceivesOnlyTheEntriesThatItHasMissed() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3)) {
			// A new leader would not know which entries the member has.
			Consumer<PeerOptions.Builder> options = (peers) -> peers.catchUpEntries(1_000_000)
				.electionTimeout(Duration.ofSeconds(3));
			for (int i = 0; i < 3; i++) {
				cluster.launch(i, options);
			}
			int leader = cluster.leader();
			int away = cluster.follower();
			write(cluster, leader);
			Waiting.await("the first entries").until(() -> revision(cluster, away) == revision(cluster, leader));
			String to = Long.toHexString(cluster.get(away).status().memberId());
			cluster.stop(away);
			int other = cluster.follower();
			for (int i = 0; i < 4; i++) {
				cluster.shortenLog(other);
			}
			cluster.start(away, options);
			Waiting.await("all entries").until(() -> revision(cluster, away) == revision(cluster, leader));
			assertThat(new Member(cluster, leader).value("etcd_network_snapshot_send_success", "To", to))
				.isLessThanOrEqualTo(0);
		}
	}

	/** The first entry of a leader has the voting members, and no request. */
	@Test
	@Tag("more-integration")
	void idleMembersHaveAppliedAllEntriesAfterAChangeOfTheLeader() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).startAll()) {
			int first = cluster.leader();
			cluster.stop(first);
			int leader = cluster.leader();
			Member member = new Member(cluster, leader);
			Waiting.await("all entries").until(() -> {
				KvServerStatus status = cluster.get(leader).status();
				return status.appliedIndex() == status.committedIndex()
						&& member.value("etcd_server_proposals_applied_total") == status.committedIndex();
			});
		}
	}

	private static long revision(ServerCluster cluster, int member) {
		return cluster.get(member).status().revision();
	}

	private static void write(ServerCluster cluster, int member) {
		List<CompletableFuture<?>> writes = new ArrayList<>();
		for (int i = 0; i < ServerCluster.SNAPSHOT_ENTRIES; i++) {
			writes.add(cluster.get(member)
				.store()
				.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build()));
		}
		writes.forEach(CompletableFuture::join);
	}

	/** A member with its metrics. */
	record Member(ServerCluster cluster, int number) {

		/** Waits until a counter or the number of values of a histogram is above 0. */
		void await(String name, String... labels) {
			Waiting.await(name).until(() -> value(name, labels) > 0);
		}

		/** The value of a sample, -1 if there is none. */
		double value(String name, String... labels) {
			MetricFamily family = ServerInternals.of(this.cluster.get(this.number)).metric(name);
			return (family == null) ? -1
					: family.samples()
						.stream()
						.filter((sample) -> sample.labels().equals(List.of(labels)) && !sample.suffix().equals("_sum"))
						.mapToDouble((sample) -> sample.value())
						.findFirst()
						.orElse(-1);
		}

	}

}
