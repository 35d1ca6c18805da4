package dev.kvserver.jdbc.internal.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.support.metrics.Counter;

import static java.util.Objects.requireNonNull;

/**
 * The schema, and the row that records which application owns the store. Several
 * instances can try to create both at the same time. All methods block.
 */
public final class StoreTable {

	private static final Logger logger = LoggerFactory.getLogger(StoreTable.class);

	private static final int ATTEMPTS = 5;

	/**
	 * The room that a log row or a snapshot row needs in addition to one request of the
	 * maximum size.
	 */
	private static final long ROW_BYTES_EXTRA = 2 << 20;

	/** The prefix of the SQL states for a constraint violation. */
	private static final String CONSTRAINT = "23";

	private final DatabaseConnection connection;

	public StoreTable(DatabaseConnection connection) {
		this.connection = connection;
	}

	/**
	 * Whether a database contains a store. Does not change the database.
	 * @throws StorageException if the database cannot be used
	 */
	public static boolean hasStore(JdbcDatabase database, int timeoutSeconds) {
		DatabaseConnection connection = new DatabaseConnection(database, timeoutSeconds, new Counter());
		try {
			connection.requirePrimary();
			return connection.number("SELECT COUNT(*) FROM kv_store") > 0;
		}
		catch (SQLException ex) {
			if (Dialect.isMissingTable(ex)) {
				return false;
			}
			throw connection.unusable(ex);
		}
	}

	/**
	 * Returns the id of the store, if there is one.
	 * @param token names the application
	 * @param create whether to create missing tables
	 * @return 0 if the tables are empty
	 * @throws StorageException if they are missing, or belong to another application
	 */
	public long open(String token, boolean create) throws SQLException {
		this.connection.requirePrimary();
		// This also caches the address, so that later messages need no connection for it.
		logger.debug("Opening the store in {}", this.connection.database().location());
		SQLException failure = null;
		for (int attempt = 0; attempt <= ATTEMPTS; attempt++) {
			try {
				return clusterId(token);
			}
			catch (SQLException ex) {
				requireMissing("kv_store", ex);
			}
			requireOwn("kv_log", "seq, id, previous_id, total_bytes, payload");
			requireOwn("kv_snapshot", "id, part, seq, row_id, created, checksum, payload");
			if (!create) {
				throw missing("Run the script %s, or let the server create them by not setting "
					.formatted(this.connection.dialect().script())
						+ "'kv.server.store.jdbc.initialize-schema' (the command: --database-initialize-schema)", null);
			}
			try {
				for (String statement : script()) {
					this.connection.execute(statement);
				}
			}
			catch (SQLException ex) {
				// Another instance may be creating the same table.
				failure = ex;
			}
		}
		throw missing("They could not be created: %s. Allow the user to create them, or run the script %s"
			.formatted(requireNonNull(failure).getMessage(), this.connection.dialect().script()), failure);
	}

	/** Keeps the script from changing an unrelated table with the same name. */
	private void requireOwn(String table, String columns) throws SQLException {
		try {
			this.connection.query("SELECT " + columns + " FROM " + table + " WHERE 1 = 0", (row) -> true);
		}
		catch (SQLException ex) {
			requireMissing(table, ex);
		}
	}

	private void requireMissing(String table, SQLException failure) throws SQLException {
		if (Dialect.isMissingColumn(failure)) {
			throw new DatabaseStoreException("""
					The table %s in %s is not one of KV Server. Give the store other names with \
					'kv.server.store.jdbc.table-prefix' (the command: --database-table-prefix)\
					""".formatted(this.connection.withPrefix(table), this.connection.database().address()), failure);
		}
		if (!Dialect.isMissingTable(failure)) {
			throw failure;
		}
	}

	private StorageException missing(String remedy, @Nullable SQLException cause) {
		return new DatabaseStoreException("The tables of the store are missing in %s. %s"
			.formatted(this.connection.database().location(), remedy), cause);
	}

	private long clusterId(String token) throws SQLException {
		List<Map.Entry<Long, String>> rows = this.connection.query(this.connection.dialect().selectStore(),
				(row) -> Map.entry(row.getLong(1), row.getString(2)));
		if (rows.isEmpty()) {
			if (this.connection.holds(this.connection.dialect().restoring())) {
				throw new SQLException("Its tables are empty and have no primary keys, as during a restore");
			}
			return 0;
		}
		String owner = rows.get(0).getValue();
		if (!owner.equals(token)) {
			throw new DatabaseStoreException("""
					The store in %s belongs to the application '%s', and this one is '%s'. For a store of its own, \
					set 'kv.server.store.jdbc.table-prefix' (the command: --database-table-prefix). To share the \
					store, or after a change of the name, set 'kv.server.store.name' (the command: \
					--initial-cluster-token) to '%s'""".formatted(this.connection.database().location(), owner, token,
					owner), null);
		}
		return rows.get(0).getKey();
	}

	/** Logs a warning if the database does not sync its commits. */
	public void checkDurability() throws SQLException {
		String expected = this.connection.dialect().durability();
		if (!this.connection.holds(expected)) {
			logger.warn("The database {} does not sync commits to its disk, so a crash of its machine can lose "
					+ "acknowledged writes (expected: {})", this.connection.database().address(), expected);
		}
	}

	/**
	 * Fails for settings with which a write would never succeed, or would not reach the
	 * replicas.
	 * @param maxRequestBytes the size of the largest request
	 */
	public void checkSettings(long maxRequestBytes) throws SQLException {
		this.connection.dialect().checkSettings(this.connection, maxRequestBytes + ROW_BYTES_EXTRA);
	}

	private List<String> script() throws SQLException {
		try (InputStream in = requireNonNull(
				StoreTable.class.getResourceAsStream("/" + this.connection.dialect().script()))) {
			String text = new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceAll("(?m)^--.*\\R", "");
			return Pattern.compile(";\\R(\\R|$)").splitAsStream(text).map(String::strip).toList();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Begins the log, for which a snapshot must exist.
	 * @param first the payload of the first row
	 * @return {@code false} if another instance has done that first
	 */
	public boolean create(long clusterId, String token, byte[] first) throws SQLException {
		try {
			return this.connection.inTransaction(() -> {
				this.connection.execute("INSERT INTO kv_store (id, cluster_id, token) VALUES (1, ?, ?)", clusterId,
						token);
				this.connection.execute(
						"INSERT INTO kv_log (seq, id, previous_id, total_bytes, payload) VALUES (1, ?, 0, 0, ?)",
						LogPosition.idOf(first), first);
				return true;
			});
		}
		catch (SQLException ex) {
			if (String.valueOf(ex.getSQLState()).startsWith(CONSTRAINT)) {
				return false;
			}
			throw ex;
		}
	}

	/** Returns the failure for a row that is damaged or missing. */
	public static StorageException damage(DatabaseConnection connection, String problem) {
		return new DatabaseStoreException("""
				%s in %s. If another instance still serves, save a snapshot of it with 'etcdctl snapshot save', and \
				restore that with another table prefix. Otherwise restore the database from its backup\
				""".formatted(connection.withPrefix(problem), connection.database().address()), null);
	}

}
