package dev.kvserver.spring.boot.jdbc.internal;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties.InitializeSchema;

/**
 * The data source of the store. Closing this object only closes the pool if the starter
 * created it.
 */
public final class StoreConnections implements AutoCloseable {

	/** The store is not in a database. */
	public static final StoreConnections NONE = new StoreConnections(null);

	private final @Nullable DataSource source;

	StoreConnections(@Nullable DataSource source) {
		this.source = source;
	}

	/** Returns the database without connecting to it, {@code null} if there is none. */
	public @Nullable JdbcDatabase database(JdbcStoreProperties properties) {
		return (this.source != null) ? builder(this.source, properties).build() : null;
	}

	boolean provide(JdbcDatabase database) {
		return database.dataSource().equals(this.source);
	}

	static JdbcDatabase.Builder builder(DataSource source, JdbcStoreProperties properties) {
		return OptionsMapper.of("kv.server.store.jdbc", JdbcDatabase.builder(source))
			.set("table-prefix", properties.getTablePrefix(), JdbcDatabase.Builder::tablePrefix)
			.set("min-revision", properties.getMinRevision(), JdbcDatabase.Builder::minRevision)
			.get()
			.initializeSchema(properties.getInitializeSchema() == InitializeSchema.ALWAYS);
	}

	@Override
	public void close() {
		if (this.source instanceof FollowingPool pool) {
			pool.close();
		}
	}

}
