package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import dev.kvserver.server.report.KvServerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;

/** Members that are far from each other. */
@Tag("integration")
class SlowNetworkTests {

	/** A round trip takes more than half an election timeout. */
	@Test
	void leaderIsElectedAndKept(@TempDir Path directory) throws IOException {
		try (ProxiedCluster cluster = new ProxiedCluster(directory)) {
			cluster.start(2, Duration.ofMillis(150));

			await("reads in a single term").ignoreExceptions().until(() -> {
				int follower = cluster.members.follower();
				long term = cluster.members.status(follower, KvServerStatus::term);
				cluster.read(follower);
				cluster.read(follower);
				return cluster.members.status(follower, KvServerStatus::term) == term;
			});
			cluster.awaitService(0);
		}
	}

	/** The rate cannot be higher than what is on its way during a round trip. */
	@Test
	void moreThanAMegabyteOfEntriesIsSentWithoutAResponse(@TempDir Path directory) throws IOException {
		try (ProxiedCluster cluster = new ProxiedCluster(directory)) {
			cluster.start(3, Duration.ZERO);

			await("entries on their way").ignoreExceptions().until(() -> {
				int leader = cluster.members.leader();
				MemberProxy follower = cluster.proxy((leader + 1) % 3);
				cluster.put(leader, 40, 100_000);
				cluster.read((leader + 1) % 3);
				follower.hold();
				try {
					cluster.put(leader, 30, 100_000);
					return follower.heldBytes() > 1_300_000;
				}
				finally {
					follower.pass();
				}
			});
		}
	}

}
