package dev.kvserver.raft.internal;

import java.nio.file.Path;

import dev.kvserver.server.ServerCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A history only keeps its last 500 epochs. */
@Tag("stress")
class ManyElectionsTests {

	@Test
	void aMemberThatHasMissedMoreElectionsThanAHistoryKeepsCatchesUp(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 3).customize(new ReplicaTemplate().voters(3))) {
			cluster.startAll();
			cluster.put(2, "common");
			cluster.awaitVoters(3);
			assertThat(cluster.has(2, "common")).isTrue();
			cluster.stop(2);
			for (int move = 0; move < 505; move++) {
				int leader = move % 2;
				cluster.moveLeader(leader);
				cluster.put(leader, "key" + move);
			}
			cluster.start(2);
			assertThat(cluster.awaitVoters(3).decisionNeeded()).isFalse();
			assertThat(cluster.has(2, "key504")).isTrue();
			assertThat(cluster.get(0).status().compactRevision()).isLessThanOrEqualTo(0);
			assertThat(cluster.directory(2).resolve("set-aside")).doesNotExist();
		}
	}

}
