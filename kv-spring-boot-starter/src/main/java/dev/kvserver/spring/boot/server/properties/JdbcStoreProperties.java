package dev.kvserver.spring.boot.server.properties;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Properties of a store in a relational database.
 */
public class JdbcStoreProperties {

	/**
	 * JDBC URL of the PostgreSQL, MySQL or MariaDB database, with any driver properties
	 * as URL parameters. When set, the settings of the application's data source are
	 * ignored. A @KvDataSource bean takes precedence. If the database is an embedded one,
	 * such as H2, the store is kept in memory instead. Defaults to the URL of the
	 * application's data source.
	 */
	@Setting(Treatment.MASKED)
	private @Nullable String url;

	/**
	 * Login user of the database. Unless 'kv.server.store.jdbc.url' is set, defaults to
	 * the current username of the application's data source.
	 */
	@Setting(Treatment.EXACT_NAME)
	private @Nullable String username;

	/**
	 * Login password of the database. Unless 'kv.server.store.jdbc.url' is set, defaults
	 * to the current password of the application's data source.
	 */
	@Setting(Treatment.PASSWORD)
	private @Nullable String password;

	/**
	 * Prefix of the table names, optionally with a schema, as in 'myschema.kv_'.
	 */
	@Setting(Treatment.EXACT_NAME)
	private String tablePrefix = "kv_";

	/**
	 * Whether to create missing tables. With 'never', create them with the script
	 * 'dev/kvserver/jdbc/schema-postgresql.sql' or 'schema-mysql.sql', for example in a
	 * Flyway migration.
	 */
	private InitializeSchema initializeSchema = InitializeSchema.ALWAYS;

	/**
	 * Minimum revision of the store. If the store's revision is lower, it is raised to
	 * this value at startup, which compacts the history. Only needed after a restore of
	 * the database if the store's revisions do not come from the clock. Has no effect on
	 * a store that has already reached this revision.
	 */
	private long minRevision;

	/**
	 * Directory for a disposable copy of the values. With this copy, the values are not
	 * kept in the heap. The directory must contain no other files, and only one instance
	 * can use it at a time. The copy is rebuilt at each startup. Requires
	 * 'kv-spring-boot-starter-rocksdb'.
	 */
	@Setting(Treatment.NAMES_DATA)
	private @Nullable String copyDir;

	/**
	 * Part of 'kv.server.store.quota' that is available for keys and all other data
	 * except values. Only applies if 'kv.server.store.jdbc.copy-dir' is set, in which
	 * case an instance needs heap for this part only. The store remembers the last
	 * setting, which is initially the whole quota.
	 */
	private @Nullable DataSize keyQuota;

	public @Nullable String getUrl() {
		return this.url;
	}

	public void setUrl(@Nullable String url) {
		this.url = url;
	}

	public @Nullable String getUsername() {
		return this.username;
	}

	public void setUsername(@Nullable String username) {
		this.username = username;
	}

	public @Nullable String getPassword() {
		return this.password;
	}

	public void setPassword(@Nullable String password) {
		this.password = password;
	}

	public String getTablePrefix() {
		return this.tablePrefix;
	}

	public void setTablePrefix(String tablePrefix) {
		this.tablePrefix = tablePrefix;
	}

	public InitializeSchema getInitializeSchema() {
		return this.initializeSchema;
	}

	public void setInitializeSchema(InitializeSchema initializeSchema) {
		this.initializeSchema = initializeSchema;
	}

	public long getMinRevision() {
		return this.minRevision;
	}

	public void setMinRevision(long minRevision) {
		this.minRevision = minRevision;
	}

	public @Nullable String getCopyDir() {
		return this.copyDir;
	}

	public void setCopyDir(@Nullable String copyDir) {
		this.copyDir = StringUtils.hasText(copyDir) ? copyDir : null;
	}

	public @Nullable DataSize getKeyQuota() {
		return this.keyQuota;
	}

	public void setKeyQuota(@Nullable DataSize keyQuota) {
		this.keyQuota = keyQuota;
	}

	/** When the tables are created. */
	public enum InitializeSchema {

		/** At each startup, if they are missing. */
		ALWAYS,

		/** The server never creates the tables. */
		NEVER

	}

}
