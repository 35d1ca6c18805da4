package dev.kvserver.spring.boot.server.internal.options;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties.StoreType;

import org.springframework.util.StringUtils;

/** Decides where the data is kept: in a database, in a directory or in memory. */
public final class StoreOptionsMapper {

	private static final String STARTER = "'dev.kvserver:kv-spring-boot-starter-jdbc'";

	private StoreOptionsMapper() {
	}

	/** Returns the store options for an application without the JDBC starter. */
	public static StoreOptions options(StoreProperties properties) {
		StoreType type = properties.getType();
		if (type == StoreType.JDBC || (type == null && StringUtils.hasText(properties.getJdbc().getUrl()))) {
			throw new InvalidPropertiesException(
					"The KV store is configured for a database, but the starter for that is not on the class path.",
					"Add the dependency " + STARTER
							+ ", or remove the settings of the database if no deployment keeps the store there.");
		}
		if (type == null && properties.getJdbc().getCopyDir() != null) {
			throw new InvalidPropertiesException(
					"'kv.server.store.jdbc.copy-dir' is set, but the KV store is not in a database.",
					"Add the dependency " + STARTER + ". To keep the data itself in a directory, set "
							+ "'kv.server.store.data-dir' instead.");
		}
		return PodDefaults.current().store(properties);
	}

	/**
	 * Returns the store options for an application with the JDBC starter.
	 * @param database the database, {@code null} if it is embedded or if the store type
	 * is not {@code jdbc}
	 */
	public static StoreOptions options(StoreProperties properties, @Nullable KvDatabase database) {
		if (properties.excludesDatabase()) {
			return PodDefaults.current().store(properties);
		}
		if (properties.getDataDir() != null || properties.getWalDir() != null) {
			throw new InvalidPropertiesException(
					"'kv.server.store.data-dir' or 'wal-dir' is set, but a store of the type 'jdbc' has no directory.",
					"Remove the property to keep the data in the database. To keep it in the directory, set "
							+ "'kv.server.store.type=rocksdb' and add the dependency "
							+ "'dev.kvserver:kv-spring-boot-starter-rocksdb'. To move it into the database, save a "
							+ "snapshot and set 'kv.server.store.restore-from'. To keep only a copy of the values "
							+ "out of the heap, set 'kv.server.store.jdbc.copy-dir' to another directory.");
		}
		if (database == null) {
			// With an embedded database, keep the data in memory. Ignore a pod's volume,
			// and a snapshot that is meant for the real database.
			properties.setType(StoreType.MEMORY);
		}
		return properties.options(database);
	}

}
