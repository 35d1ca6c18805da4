package dev.kvserver.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.jdbc.internal.pool.DedicatedPool;
import dev.kvserver.jdbc.internal.pool.JdbcUrls;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvDatabase;

/**
 * A PostgreSQL, MySQL or MariaDB database as the store of any number of servers. Each of
 * them appends its writes to a log in the database, follows that log, and serves reads
 * from its own copy of the data. Servers share a store if they have the same database and
 * the same table prefix. They must then also have the same
 * {@link ClusterOptions#token()}, which tells the stores of different applications apart.
 *
 * <pre>{@code
 * JdbcDatabase database = JdbcDatabase.builder(dataSource).build();
 * StoreOptions store = StoreOptions.builder().database(database).build();
 * KvServer server = KvServer.open(KvServerOptions.builder().store(store).build());
 * }</pre>
 *
 * Immutable. {@link #toString()} shows no settings of the data source.
 */
public final class JdbcDatabase extends KvOptions<JdbcDatabase.Builder> implements KvDatabase {

	/** The prefix of the tables in the shipped scripts. */
	public static final String TABLE_PREFIX_DEFAULT = "kv_";

	private static final Pattern TABLE_PREFIX = Pattern
		.compile("(([A-Za-z_]\\w*|\"[\\w -]+\"|`[\\w -]+`)\\.)?[A-Za-z_]\\w{0,49}");

	private volatile @Nullable String address;

	private JdbcDatabase(Builder builder) {
		super(builder);
		Checks.require(TABLE_PREFIX.matcher(tablePrefix()).matches(), "tablePrefix", tablePrefix(),
				"up to 50 letters, digits and underscores, such as kv_, or myschema.kv_ with a schema");
		Checks.notNegative(minRevision(), "minRevision");
	}

	/** Returns a builder with the defaults, for the given {@link #dataSource()}. */
	public static Builder builder(DataSource dataSource) {
		return new Builder(dataSource);
	}

	/**
	 * The source of the connections, which must lead to the primary, also after a
	 * failover. The caller closes it after the server. A server borrows up to two
	 * connections at a time, each for a statement or a few, and returns them with their
	 * original settings. It aborts a connection on which a statement has failed.
	 * <p>
	 * This should be a pool for the server alone, with a timeout for logins. In a shared
	 * pool, threads that wait for the store could hold all connections.
	 */
	public DataSource dataSource() {
		return this.values.dataSource;
	}

	/**
	 * The URL of the database, without a login or parameters. Before a server has opened
	 * the database, this method blocks to read the URL from a connection, and returns
	 * {@code (unknown address)} if it cannot connect.
	 */
	public String address() {
		String known = this.address;
		if (known == null) {
			String url = url();
			if (url == null) {
				return "(unknown address)";
			}
			known = JdbcUrls.address(url);
			this.address = known;
		}
		return known;
	}

	private @Nullable String url() {
		if (dataSource() instanceof DedicatedPool pool && pool.url() != null) {
			return pool.url();
		}
		try (Connection connection = dataSource().getConnection()) {
			DatabaseMetaData metaData = connection.getMetaData();
			return Objects.requireNonNullElse(metaData.getURL(), metaData.getDatabaseProductName());
		}
		catch (SQLException ex) {
			// Ignored here, since the server's first statement reports the cause.
			return null;
		}
	}

	/**
	 * The prefix of the table names. It can include a schema, which can be quoted in the
	 * database's syntax. Default {@value #TABLE_PREFIX_DEFAULT}.
	 */
	public String tablePrefix() {
		return this.values.tablePrefix;
	}

	/**
	 * Whether missing tables are created, which is the default. Otherwise the script
	 * {@code dev/kvserver/jdbc/schema-postgresql.sql} or {@code schema-mysql.sql} must
	 * have run before the first start.
	 */
	public boolean initializeSchema() {
		return this.values.initializeSchema;
	}

	/**
	 * The minimum revision of the store; 0, the default, for none. If the store's
	 * revision is lower at startup, the server raises it to this value, which compacts
	 * all history. If the database was restored while no server was running, this keeps
	 * revisions and fencing tokens from being issued twice, which a server with
	 * {@code continueRevisions} does by itself. It has no effect on a store that has
	 * reached this revision, so it can stay set.
	 */
	public long minRevision() {
		return this.values.minRevision;
	}

	@Override
	public String location() {
		return address() + " (" + tablePrefix() + "*)";
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("dataSource", new HiddenSource(dataSource()), "tablePrefix", tablePrefix(),
				"initializeSchema", initializeSchema(), "minRevision", minRevision());
	}

	/**
	 * Keeps the data source out of {@code toString()}, where it could show a password.
	 */
	private record HiddenSource(DataSource dataSource) {

		@Override
		public String toString() {
			return "******";
		}

	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private final DataSource dataSource;

		private String tablePrefix = TABLE_PREFIX_DEFAULT;

		private boolean initializeSchema = true;

		private long minRevision;

		private Builder(DataSource dataSource) {
			this.dataSource = dataSource;
		}

		/** Sets {@link JdbcDatabase#tablePrefix()}. */
		public Builder tablePrefix(String value) {
			this.tablePrefix = value;
			return this;
		}

		/** Sets {@link JdbcDatabase#initializeSchema()}. */
		public Builder initializeSchema(boolean value) {
			this.initializeSchema = value;
			return this;
		}

		/** Sets {@link JdbcDatabase#minRevision()}. */
		public Builder minRevision(long value) {
			this.minRevision = value;
			return this;
		}

		@Override
		public JdbcDatabase build() {
			return new JdbcDatabase(this);
		}

	}

}
