package dev.kvserver.jdbc.internal.pool;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * What a server can do beyond JDBC with a pool that nobody else uses. This type can be
 * loaded without HikariCP. Thread-safe.
 */
public interface DedicatedPool {

	/** Such a pooler is silent while the application holds all of its connections. */
	String TIMEOUT_ADVICE = "If it is behind a pooler such as PgBouncer, give the store a pool of its own there";

	/** Returns the URL, with its secrets; {@code null} if only a connection can tell. */
	@Nullable String url();

	/** Borrows a connection. The wait ends early once the condition holds. */
	Connection getConnection(BooleanSupplier abandoned) throws SQLException;

	/** Takes a borrowed connection out of the pool, and closes it. */
	void evictConnection(Connection connection);

	/** Replaces all connections, the borrowed ones when they are returned. */
	void renew();

}
