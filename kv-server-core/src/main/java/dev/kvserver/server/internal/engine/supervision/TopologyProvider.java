package dev.kvserver.server.internal.engine.supervision;

import java.util.Optional;
import java.util.ServiceLoader;

import dev.kvserver.server.failure.MissingLibraryException;
import dev.kvserver.server.options.ClusterOptions;

/**
 * Creates the {@link Topology} of a server that other servers can reach. It is found by
 * {@link ServiceLoader}, and implemented by the module {@code kv-server-raft}.
 */
public interface TopologyProvider {

	/** Returns the provider that is on the class path. */
	static Optional<TopologyProvider> find() {
		return ServiceLoader.load(TopologyProvider.class, TopologyProvider.class.getClassLoader()).findFirst();
	}

	/**
	 * Chooses the way to run by the options.
	 * @throws MissingLibraryException if it needs a module that is missing
	 */
	static TopologyProvider of(ClusterOptions cluster) {
		boolean alone = cluster.peers() == null && cluster.growth() == null
				&& cluster.port().listenAddresses().isEmpty();
		return alone ? SingleServer::new : find().orElseThrow(MissingLibraryException::ofCluster);
	}

	/**
	 * Creates the topology, which can open ports, but no engine yet. Blocks.
	 * @param server provides the options, and opens engines later
	 */
	Topology create(CurrentEngine server);

}
