package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.testing.TcpProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;

/** Members that are far from each other. */
@Tag("more-integration")
class SlowNetworkTests {

	/** A round trip takes more than half an election timeout. */
	@Test
	void leaderIsElectedAndKept(@TempDir Path directory) throws IOException {
		try (ServerCluster cluster = new ServerCluster(directory, 2)) {
			cluster.useProxies(Duration.ofMillis(150)).startAll();

			await("reads in a single term").ignoreExceptions().until(() -> {
				int follower = cluster.follower();
				long term = cluster.status(follower, KvServerStatus::term);
				read(cluster, follower);
				read(cluster, follower);
				return cluster.status(follower, KvServerStatus::term) == term;
			});
			cluster.awaitService(0);
		}
	}

	/** The rate cannot be higher than what is on its way during a round trip. */
	@Test
	void moreThanAMegabyteOfEntriesIsSentWithoutAResponse(@TempDir Path directory) throws IOException {
		try (ServerCluster cluster = new ServerCluster(directory, 3)) {
			cluster.useProxies(Duration.ZERO).startAll();

			await("entries on their way").ignoreExceptions().until(() -> {
				int leader = cluster.leader();
				TcpProxy follower = cluster.proxy((leader + 1) % 3);
				put(cluster, leader, 40, 100_000);
				read(cluster, (leader + 1) % 3);
				follower.hold();
				try {
					put(cluster, leader, 30, 100_000);
					return follower.heldBytes() > 1_300_000;
				}
				finally {
					follower.release();
				}
			});
		}
	}

	private static void put(ServerCluster cluster, int member, int count, int valueBytes) {
		PutRequest put = PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("key"))
			.setValue(ByteString.copyFrom(new byte[valueBytes]))
			.build();
		Stream.generate(() -> cluster.get(member).store().put(put))
			.limit(count)
			.toList()
			.forEach(CompletableFuture::join);
	}

	private static void read(ServerCluster cluster, int member) {
		cluster.get(member).store().get("key", Duration.ofMinutes(1));
	}

}
