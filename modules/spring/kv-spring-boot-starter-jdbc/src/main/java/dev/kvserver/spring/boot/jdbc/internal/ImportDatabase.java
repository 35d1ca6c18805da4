package dev.kvserver.spring.boot.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;

import com.zaxxer.hikari.HikariDataSource;
import org.jspecify.annotations.Nullable;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.pool.JdbcUrls;
import dev.kvserver.jdbc.internal.sql.StoreTable;
import dev.kvserver.server.internal.shared.failure.DatabaseAccessException;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.options.BootstrapDatabase;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/**
 * The database described by the properties that are available while configuration is
 * imported.
 */
final class ImportDatabase implements BootstrapDatabase {

	private static final int TIMEOUT_SECONDS = 10;

	private final FollowingPool pool;

	private final JdbcDatabase database;

	private ImportDatabase(FollowingPool pool, JdbcStoreProperties properties) {
		this.pool = pool;
		this.database = StoreConnections.builder(pool, properties).initializeSchema(false).build();
	}

	@Override
	public KvDatabase database() {
		return this.database;
	}

	@Override
	public boolean hasStore() {
		return StoreTable.hasStore(this.database, TIMEOUT_SECONDS);
	}

	@Override
	public void requireSameTables(KvDatabase contextDatabase) {
		String imported = place(this.database);
		String used = place((JdbcDatabase) contextDatabase);
		if (!imported.equals(used)) {
			throw new InvalidPropertiesException(
					"The database has changed after the KV server was opened to import configuration, from " + imported
							+ " to " + used + ".",
					"""
							Set 'spring.datasource.*' or 'kv.server.store.jdbc.*' to lead to the same tables, \
							beside 'spring.config.import' or in environment variables. The files of profiles, service \
							connections and beans come too late for the import.""");
		}
	}

	/**
	 * Returns the location of the tables. This needs a connection, since initialization
	 * SQL or the user's role can select the schema.
	 */
	private static String place(JdbcDatabase database) {
		try (Connection connection = database.dataSource().getConnection()) {
			String schema = connection.getSchema();
			String prefix = database.tablePrefix();
			String tables = prefix.contains(".") ? prefix
					: ((schema != null) ? schema : connection.getCatalog()) + "." + prefix;
			return JdbcUrls.address(String.valueOf(connection.getMetaData().getURL())) + " (" + tables + "*)";
		}
		catch (SQLException ex) {
			throw new DatabaseAccessException(
					"The database " + database.location() + " cannot be used: " + ex.getMessage(), ex);
		}
	}

	@Override
	public void close() {
		this.pool.close();
	}

	/** Listed in {@code META-INF/spring.factories}. */
	static final class OfProperties implements BootstrapDatabase.Provider {

		@Override
		public @Nullable BootstrapDatabase open(JdbcStoreProperties properties, Binder binder, BindHandler decryption) {
			HikariDataSource declared = DeclaredDataSource.bind(properties, binder, decryption);
			FollowingPool pool = StringUtils.hasText(declared.getJdbcUrl())
					? DeclaredDataSource.pool(declared, properties) : null;
			return (pool != null) ? new ImportDatabase(pool, properties) : null;
		}

	}

}
