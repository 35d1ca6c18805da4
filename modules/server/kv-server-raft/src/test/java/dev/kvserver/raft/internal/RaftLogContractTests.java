package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.LogContract;
import dev.kvserver.server.ServerCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/** The log of three members. */
@Tag("more-integration")
class RaftLogContractTests extends LogContract {

	/** Keeps the addresses of the members for a restart. */
	private @Nullable ServerCluster cluster;

	@Override
	protected List<KvServer> start(Path directory) {
		if (this.cluster == null) {
			this.cluster = new ServerCluster(directory, 3);
		}
		return this.cluster.startAll().connected();
	}

}
