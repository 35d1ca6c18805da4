package dev.kvserver.server.internal.engine.supervision;

import java.util.Optional;
import java.util.ServiceLoader;

import dev.kvserver.server.internal.shared.failure.MissingLibraryException;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;

/**
 * Creates the {@link Topology} of a server that shares its data with others. It is found
 * by {@link ServiceLoader}, and implemented by the modules {@code kv-server-raft} and
 * {@code kv-server-jdbc}.
 */
public interface TopologyProvider {

	/**
	 * Returns the provider on the class path for a database, or for servers that reach
	 * each other if there is none.
	 */
	static Optional<TopologyProvider> find(@Nullable KvDatabase database) {
		return ServiceLoader.load(TopologyProvider.class, TopologyProvider.class.getClassLoader())
			.stream()
			.map(ServiceLoader.Provider::get)
			.filter((provider) -> provider.supports(database))
			.findFirst();
	}

	/**
	 * Chooses the way to run by the options.
	 * @throws MissingLibraryException if it needs a module that is missing
	 */
	static TopologyProvider of(KvServerOptions options) {
		KvDatabase database = options.store().database();
		if (database == null && !options.cluster().hasPeers()) {
			return SingleServer::new;
		}
		return find(database)
			.orElseThrow((database != null) ? MissingLibraryException::ofDatabase : MissingLibraryException::ofCluster);
	}

	/** Whether this provider is the one for a database, or for servers without one. */
	default boolean supports(@Nullable KvDatabase database) {
		return database == null;
	}

	/**
	 * Creates the topology, which can open ports, but no engine yet. Blocks.
	 * @param server provides the options, and opens engines later
	 */
	Topology create(CurrentEngine server);

}
