package dev.kvserver.server.internal.engine.runtime;

import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;

import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.shared.failure.MissingLibraryException;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;

/**
 * Starts a server on the {@link LogProvider log} that its options select. It is found by
 * {@link ServiceLoader}, and implemented by the modules {@code kv-server-raft} and
 * {@code kv-server-jdbc}.
 */
public interface ServerProvider {

	/**
	 * Returns the provider on the class path that supports the database, or the provider
	 * for clusters if the database is {@code null}.
	 */
	static Optional<ServerProvider> find(@Nullable KvDatabase database) {
		return ServiceLoader.load(ServerProvider.class, ServerProvider.class.getClassLoader())
			.stream()
			.map(ServiceLoader.Provider::get)
			.filter((provider) -> provider.supports(database))
			.findFirst();
	}

	/**
	 * Returns the function that starts a server with these options.
	 * @throws MissingLibraryException if it needs a module that is missing
	 * @throws IllegalArgumentException if no provider supports the database
	 */
	static Function<ServerContext, StartedServer> select(KvServerOptions options) {
		KvDatabase database = options.store().database();
		if (database == null && !options.cluster().hasPeers()) {
			return (context) -> context.start(OwnLog.INSTANCE);
		}
		ServerProvider provider = find(database)
			.orElseThrow(() -> (database != null) ? unsupported(database) : MissingLibraryException.ofCluster());
		return provider::start;
	}

	private static RuntimeException unsupported(KvDatabase database) {
		return new IllegalArgumentException("No provider supports the database " + database.getClass().getName()
				+ ". Name its provider in META-INF/services/" + ServerProvider.class.getName()
				+ ", and merge the files of that name if you combine jars");
	}

	/**
	 * Whether this provider supports the database or, if the database is {@code null},
	 * servers with a peer port.
	 */
	boolean supports(@Nullable KvDatabase database);

	/**
	 * Opens the first engine, if the server should have one. Called once. Blocks, but
	 * does not wait for other servers to elect a leader.
	 */
	StartedServer start(ServerContext context);

}
