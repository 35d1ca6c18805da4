package dev.kvserver.spring.boot.internal.embedded;

import dev.kvserver.api.KvStore;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.CollectionUtils;

/**
 * The embedded server before the application context exists, from which configuration is
 * imported. Thread-safe.
 */
public interface BootstrapServer extends AutoCloseable {

	/**
	 * The store of the server.
	 * @return the store, usable until the server is closed
	 */
	KvStore store();

	/**
	 * Whether the data comes from a backup and is only in memory. If so, the application
	 * context may use another server with lower revisions, such as a server that DevTools
	 * has kept across a restart.
	 * @return {@code true} if the revisions may not apply to another server
	 */
	boolean restoresIntoMemory();

	/**
	 * Checks that the server can still take part in its cluster.
	 * @throws RuntimeException if it cannot
	 */
	void requireMember();

	/**
	 * Returns why the server is not serving requests.
	 * @return the reason, empty if there is none or the server was handed over
	 */
	String reason();

	/**
	 * Blocks until the cluster has a majority, or until the start timeout expires,
	 * counted from when the server was opened. Reports the progress on the console, since
	 * Spring Boot discards messages that are logged before it has read the configuration.
	 * @return whether there is a majority; {@code false} for a single server
	 */
	boolean awaitMajority();

	/** Closes the server unless the application context has taken it over. */
	@Override
	void close();

	/** Listed in the {@code spring.factories} of {@code kv-spring-boot-starter}. */
	interface Provider {

		/** Returns the provider, or {@code null} if there is only the client starter. */
		static @Nullable Provider find() {
			ClassLoader loader = Provider.class.getClassLoader();
			return CollectionUtils.firstElement(SpringFactoriesLoader.loadFactories(Provider.class, loader));
		}

		/** Opens the server without a port, unless it cannot have any data yet. */
		@Nullable BootstrapServer open(Binder binder, BindHandler decryption, SslBundles bundles);

	}

}
