package dev.kvserver.spring.boot.server.internal.options;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * The database from which configuration is imported, with connections that only serve
 * that purpose. Those of the context come from its beans. All methods can block.
 */
public interface BootstrapDatabase extends AutoCloseable {

	/** Returns the database, in which a server creates no tables. */
	KvDatabase database();

	/** Whether a server has already created a store in the database. */
	boolean hasStore();

	/** Fails the start unless the database of the context leads to the same tables. */
	void requireSameTables(KvDatabase contextDatabase);

	@Override
	void close();

	/**
	 * {@code kv-spring-boot-starter-jdbc} lists the only implementation in
	 * {@code META-INF/spring.factories}.
	 */
	interface Provider {

		/** Returns the provider, or {@code null} without that starter. */
		static @Nullable Provider find() {
			return SpringFactoriesLoader.loadFactories(Provider.class, Provider.class.getClassLoader())
				.stream()
				.findFirst()
				.orElse(null);
		}

		/**
		 * Returns the database of the properties, without connecting to it.
		 * @return {@code null} if they name none, or an embedded one
		 */
		@Nullable BootstrapDatabase open(JdbcStoreProperties properties, Binder binder);

	}

}
