package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.function.LongSupplier;

import dev.kvserver.server.ServerCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;

/** What the log says about a member that is down. */
@Tag("more-integration")
class UnreachableMemberTests {

	@Test
	void eachOutageIsLoggedOnce(@TempDir Path directory) {
		try (LogMessages log = new LogMessages("dev.kvserver.raft.internal.peer");
				ServerCluster cluster = new ServerCluster(directory, 2).startAll()) {
			String member = "Member " + Long.toHexString(cluster.get(1).status().memberId());
			LongSupplier outages = () -> log.count(member + " at " + cluster.url(1))
					- log.count(member + " is connected");

			cluster.stop(1);
			// Many attempts to connect fail until then.
			cluster.awaitNoLeader();
			await("one message").until(() -> outages.getAsLong() == 1);

			cluster.start(1);
			await("the end of the outage").until(() -> outages.getAsLong() == 0);
		}
	}

}
