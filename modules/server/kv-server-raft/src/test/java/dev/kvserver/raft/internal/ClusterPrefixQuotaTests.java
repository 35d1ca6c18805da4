package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.Map;

import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.Tenant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.server.Tenant.assertFull;
import static org.assertj.core.api.Assertions.assertThat;

/** The quotas of prefixes on members, and through a replica that forwards its calls. */
@Tag("more-integration")
@Timeout(300)
class ClusterPrefixQuotaTests {

	private static final int QUOTA = 20_000;

	private static final int FORWARDER = 3;

	@Test
	void clientsAreLimitedOnEachReplicaAndTheApplicationOnNone(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 4)) {
			cluster.customize((options) -> new ReplicaTemplate().voters(3)
				.apply(options)
				.store(options.build().store().toBuilder().prefixQuotaBytes(Map.of("t/*/", (long) QUOTA)).build()));
			cluster.startAll();
			cluster.awaitVoters(3);
			try (Tenant leader = new Tenant(cluster.get(cluster.leader()));
					Tenant follower = new Tenant(cluster.get((cluster.leader() + 1) % FORWARDER));
					Tenant forwarded = new Tenant(cluster.get(FORWARDER))) {
				assertThat(follower.putAtOnce(256, (caller) -> "t/burst/" + caller, QUOTA / 20)).isEqualTo(20);

				for (int round = 0; round < 20; round++) {
					follower.put("t/a/" + round, QUOTA);
					leader.delete("t/a/" + round);
				}

				assertFull(() -> forwarded.put("t/b/1", QUOTA + 1)).hasMessageContaining("t/b/");
				forwarded.put("t/b/1", QUOTA);
				cluster.get(FORWARDER).store().put(Tenant.sized("t/b/2", 2 * QUOTA).build()).join();
			}
		}
	}

}
