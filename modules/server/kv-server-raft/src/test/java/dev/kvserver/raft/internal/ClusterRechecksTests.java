package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.Set;

import dev.kvserver.server.ChangingTenants;
import dev.kvserver.server.KvAdmin;
import dev.kvserver.server.RevocableAgents;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.report.KvClusterStatus.Role;
import dev.kvserver.server.report.KvUser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Revoked agents and users at run time, on each kind of replica. */
@Timeout(600)
@Tag("more-integration")
class ClusterRechecksTests {

	private static final int FORWARDING = 3;

	@Test
	void eachReplicaCutsOffItsOwnClients(@TempDir Path directory) {
		RevocableAgents agents = new RevocableAgents();
		ReplicaTemplate template = new ReplicaTemplate();
		template.auth = RevocableAgents.AUTH;
		try (ServerCluster cluster = new ServerCluster(directory, 4).customize(template.voters(3))) {
			cluster.extend(agents.extensions());
			cluster.start(0, 1, 2, FORWARDING);
			cluster.awaitVoters(3);
			assertThat(cluster.view(FORWARDING).role()).isEqualTo(Role.CLIENT);
			for (int replica : new int[] { FORWARDING, cluster.follower(), cluster.leader() }) {
				agents.assertOnlyRevokedStreamsEnd(cluster.get(replica), cluster.channel(replica), () -> {
				});
				ChangingTenants.assertAnotherTenantIsUndisturbed(cluster.get(cluster.leader()).admin(),
						cluster.channel(replica));
			}
			KvAdmin admin = cluster.get(FORWARDING).admin();
			admin.putUser("globex", "first", "globex/");
			admin.putUser("globex", "second", Set.of("config/"), Set.of());
			assertThat(admin.deleteUser("acme")).isTrue();
			assertThat(admin.users()).filteredOn(KvUser::managed)
				.flatExtracting(KvUser::read)
				.containsExactly("config/");
		}
	}

}
