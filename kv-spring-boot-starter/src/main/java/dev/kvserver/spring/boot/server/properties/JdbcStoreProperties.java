package dev.kvserver.spring.boot.server.properties;

import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Properties of a store in a relational database.
 */
public class JdbcStoreProperties {

	/**
	 * JDBC URL of the PostgreSQL, MySQL or MariaDB database, with any properties of the
	 * driver as its parameters. If it is set, no setting of the application's data source
	 * applies. A @KvDataSource bean takes precedence. With an embedded database, the
	 * store is in memory.
	 */
	private @Nullable String url;

	/**
	 * Login user of the database. Unless 'kv.server.store.jdbc.url' is set, defaults to
	 * the current one of the application's data source.
	 */
	private @Nullable String username;

	/**
	 * Login password of the database. Unless 'kv.server.store.jdbc.url' is set, defaults
	 * to the current one of the application's data source.
	 */
	private @Nullable String password;

	/**
	 * Beginning of the names of the tables, possibly with a schema, as in 'myschema.kv_'.
	 */
	private String tablePrefix = "kv_";

	/**
	 * Whether to create missing tables. With 'never', the script
	 * 'dev/kvserver/jdbc/schema-postgresql.sql' or 'schema-mysql.sql' must create them,
	 * for example as a migration of Flyway.
	 */
	private InitializeSchema initializeSchema = InitializeSchema.ALWAYS;

	/**
	 * Revision to which a start raises a lower one, so that none is given out twice after
	 * the database was restored while no instance ran. Has no effect on a store that has
	 * reached it.
	 */
	private long minRevision;

	/**
	 * Directory for a disposable copy of the values, which then take no heap. It must
	 * have no other files, and only one instance can use it at a time. The copy is built
	 * anew at each start. Requires 'kv-spring-boot-starter-rocksdb'.
	 */
	private @Nullable String copyDir;

	/**
	 * Part of 'kv.server.store.quota' that the data can take without its values. An
	 * instance with 'kv.server.store.jdbc.copy-dir' only needs heap for this part. The
	 * store keeps the last value, at first the whole quota. Ignored without that
	 * directory.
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

		/** At each start that finds them missing. */
		ALWAYS,

		/** Not by the server. */
		NEVER

	}

}
