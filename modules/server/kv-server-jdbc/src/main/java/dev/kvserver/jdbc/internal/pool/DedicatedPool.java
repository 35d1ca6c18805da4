package dev.kvserver.jdbc.internal.pool;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Operations beyond JDBC that a server can use on a pool that nobody else uses. This type
 * can be loaded without HikariCP. Thread-safe.
 */
public interface DedicatedPool {

	/**
	 * The advice after a timeout. A pooler does not respond while the application holds
	 * all of the pooler's connections.
	 */
	String TIMEOUT_ADVICE = "If it is behind a pooler such as PgBouncer, give the store a pool of its own there";

	/** Returns the URL, with its secrets; {@code null} if only a connection can tell. */
	@Nullable String url();

	/** Borrows a connection. The wait ends early once the condition holds. */
	Connection getConnection(BooleanSupplier abandoned) throws SQLException;

	/** Takes a borrowed connection out of the pool, and closes it. */
	void evictConnection(Connection connection);

	/**
	 * Replaces all connections. Borrowed connections are replaced when they are returned.
	 */
	void renew();

}
