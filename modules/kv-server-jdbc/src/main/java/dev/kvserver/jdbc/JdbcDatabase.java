package dev.kvserver.jdbc;

import java.sql.DriverManager;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvDatabase;

/**
 * A PostgreSQL, MySQL or MariaDB database as the store of any number of servers. Each of
 * them appends its writes to a log in the database, follows that log, and serves reads
 * from its own memory. Servers share a store if they have the same database and the same
 * table prefix. They must then also have the same {@link ClusterOptions#token()}, which
 * tells the stores of different applications apart.
 *
 * <pre>{@code
 * JdbcDatabase database = JdbcDatabase.builder("jdbc:postgresql://db/shop").username("shop").build();
 * StoreOptions store = StoreOptions.builder().database(database).build();
 * KvServer server = KvServer.open(KvServerOptions.builder().store(store).build());
 * }</pre>
 *
 * A server opens up to two connections of its own through {@link DriverManager}, so the
 * driver must be on the class path. Immutable. {@link #toString()} shows neither the
 * password nor the parameters of the URL.
 */
public final class JdbcDatabase extends KvOptions<JdbcDatabase.Builder> implements KvDatabase {

	/** The prefix of the tables in the shipped scripts. */
	public static final String TABLE_PREFIX_DEFAULT = "kv_";

	private static final Pattern TABLE_PREFIX = Pattern
		.compile("(([A-Za-z_]\\w*|\"[\\w -]+\"|`[\\w -]+`)\\.)?[A-Za-z_]\\w{0,49}");

	/** The scheme of a wrapping driver comes before that of the database. */
	private static final Pattern SUPPORTED = Pattern.compile("jdbc:([\\w-]+:)*(postgresql|mysql|mariadb):.*");

	private static final Pattern USER_INFO = Pattern.compile("(?i)//[^/=]*@|^[^?]*(@|password\\w*=)|;password");

	private JdbcDatabase(Builder builder) {
		super(builder);
		String scheme = url().replaceFirst("(?s)^((jdbc:)?[\\w-]*).*", "$1");
		Checks.require(SUPPORTED.matcher(url()).matches(), "url", scheme,
				"a JDBC URL of PostgreSQL, MySQL or MariaDB, such as jdbc:postgresql://localhost/shop");
		// Drivers log a URL that they cannot read.
		Checks.require(!USER_INFO.matcher(url()).find(), "url", scheme,
				"a user and a password only as parameters after ? or &; or set them separately");
		Checks.require(TABLE_PREFIX.matcher(tablePrefix()).matches(), "tablePrefix", tablePrefix(),
				"up to 50 letters, digits and underscores, such as kv_, or myschema.kv_ with a schema");
		Checks.notNegative(minRevision(), "minRevision");
	}

	/** Returns a builder with the defaults, for the given {@link #url()}. */
	public static Builder builder(String url) {
		return new Builder(url);
	}

	/** The JDBC URL. It must lead to the primary, also after a failover. */
	public String url() {
		return this.values.url;
	}

	/** The {@link #url()} without its parameters, which can contain secrets. */
	public String address() {
		return url().replaceFirst("[?;].*", "");
	}

	/** The user; {@code null}, the default, leaves it to the URL or the driver. */
	public @Nullable String username() {
		return this.values.username;
	}

	/** The password; {@code null}, the default, leaves it to the URL or the driver. */
	public @Nullable String password() {
		return this.values.password;
	}

	/** Further properties for the driver, such as those of TLS. Default none. */
	public Map<String, String> properties() {
		return this.values.properties;
	}

	/**
	 * The beginning of the names of the tables, possibly with a schema, which can be in
	 * the quotes of the database. Default {@value #TABLE_PREFIX_DEFAULT}.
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
	 * The revision to which a start raises a lower one, which compacts all history; 0,
	 * the default, for none. After the database was restored while no server ran, this
	 * keeps revisions and fencing tokens from being given out twice. It has no effect on
	 * a store that has reached it, so it can stay set.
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
		return Arrays.asList("address", address(), "username", username(), "credentials",
				new HiddenValues(url(), password(), properties()), "tablePrefix", tablePrefix(), "initializeSchema",
				initializeSchema(), "minRevision", minRevision());
	}

	/** Settings that are compared, but never shown. */
	private record HiddenValues(String url, @Nullable String password, Map<String, String> properties) {

		@Override
		public String toString() {
			return "******";
		}

	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private final String url;

		private @Nullable String username;

		private @Nullable String password;

		private Map<String, String> properties = Map.of();

		private String tablePrefix = TABLE_PREFIX_DEFAULT;

		private boolean initializeSchema = true;

		private long minRevision;

		private Builder(String url) {
			this.url = url;
		}

		/** Sets {@link JdbcDatabase#username()}. */
		public Builder username(@Nullable String value) {
			this.username = value;
			return this;
		}

		/** Sets {@link JdbcDatabase#password()}. */
		public Builder password(@Nullable String value) {
			this.password = value;
			return this;
		}

		/** Sets {@link JdbcDatabase#properties()}. */
		public Builder properties(Map<String, String> value) {
			this.properties = Map.copyOf(value);
			return this;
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
