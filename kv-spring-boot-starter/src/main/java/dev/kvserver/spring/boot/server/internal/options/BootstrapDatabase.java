package dev.kvserver.spring.boot.server.internal.options;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * The database from which configuration is imported, with dedicated connections for the
 * import. The application context gets its own connections from beans. All methods can
 * block.
 */
public interface BootstrapDatabase extends AutoCloseable {

	/** Returns the database. A server that uses it does not create tables. */
	KvDatabase database();

	/** Whether a server has already created a store in the database. */
	boolean hasStore();

	/**
	 * Fails startup unless the application context's database has the same tables that
	 * the import has read.
	 */
	void requireSameTables(KvDatabase contextDatabase);

	@Override
	void close();

	/**
	 * Opens the database for the import. {@code kv-spring-boot-starter-jdbc} lists the
	 * only implementation in {@code META-INF/spring.factories}.
	 */
	interface Provider {

		/** Returns the provider, or {@code null} if the JDBC starter is absent. */
		static @Nullable Provider find() {
			return SpringFactoriesLoader.loadFactories(Provider.class, Provider.class.getClassLoader())
				.stream()
				.findFirst()
				.orElse(null);
		}

		/**
		 * Returns the database that the properties specify, without connecting to it.
		 * @return the database, or {@code null} if the properties specify no database or
		 * an embedded database
		 */
		@Nullable BootstrapDatabase open(JdbcStoreProperties properties, Binder binder, BindHandler decryption);

	}

}
