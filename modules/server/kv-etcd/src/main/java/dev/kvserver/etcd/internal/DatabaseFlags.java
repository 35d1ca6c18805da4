package dev.kvserver.etcd.internal;

import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

import com.google.common.base.Strings;
import com.zaxxer.hikari.HikariConfig;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.pool.JdbcUrls;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.jspecify.annotations.Nullable;

/** The flags of an instance whose data is in a database, which it shares with others. */
final class DatabaseFlags {

	private DatabaseFlags() {
	}

	static boolean isUsed(FlagValues values) {
		return !values.isDefault(EtcdFlag.DATABASE_URL);
	}

	/**
	 * Checks the flags. With a database, also clears the peer URLs to listen on.
	 * @throws FlagException if they contradict each other
	 */
	static void check(FlagValues values) throws FlagException {
		values.requireWith("database-.*", EtcdFlag.DATABASE_URL);
		if (!isUsed(values)) {
			return;
		}
		for (EtcdFlag flag : values.given()) {
			String name = flag.flagName();
			String reason = contradiction(name);
			if (reason != null && !List.of("", false, List.of()).contains(values.value(flag))) {
				throw new FlagException("--database-url cannot be combined with --" + name + ", since " + reason);
			}
		}
		requireQuota("--quota-backend-bytes", values.number(EtcdFlag.QUOTA_BACKEND_BYTES));
		requireQuota("--database-key-quota-bytes", values.number(EtcdFlag.DATABASE_KEY_QUOTA_BYTES));
		values.put(EtcdFlag.LISTEN_PEER_URLS, List.of());
	}

	private static void requireQuota(String flag, long bytes) throws FlagException {
		if (bytes != 0 && bytes < 1 << 20) {
			throw new FlagException(flag + " must be at least 1048576 (1 MiB) with --database-url");
		}
	}

	private static @Nullable String contradiction(String name) {
		if (name.matches("(data|wal)-dir")) {
			return "all data is in the database; --database-copy-dir keeps a copy of the values out of the heap";
		}
		if (name.matches("backup-.*|discard-history")) {
			return "the backups of the database contain the data";
		}
		return name.matches(".*peer-.*|discovery-.*|initial-cluster|autopilot|voter|cluster-size|force-new-cluster")
				? "instances only connect to the database, and form no cluster" : null;
	}

	/** Returns the store options for the database, without connecting. */
	static StoreOptions.Builder store(FlagValues values) throws FlagException {
		String copy = values.text(EtcdFlag.DATABASE_COPY_DIR);
		return StoreOptions.builder()
			.database(database(values))
			.copyDirectory(copy.isEmpty() ? null : Path.of(copy))
			.keyQuotaBytes(values.number(EtcdFlag.DATABASE_KEY_QUOTA_BYTES));
	}

	/**
	 * Reads the flags, without connecting.
	 * @throws FlagException if a value is invalid, or if the driver is missing
	 */
	static JdbcDatabase database(FlagValues values) throws FlagException {
		try {
			return JdbcDatabase.builder(new StorePool(connections(values)))
				.tablePrefix(values.text(EtcdFlag.DATABASE_TABLE_PREFIX))
				.initializeSchema(values.bool(EtcdFlag.DATABASE_INITIALIZE_SCHEMA))
				.minRevision(values.number(EtcdFlag.DATABASE_MIN_REVISION))
				.build();
		}
		catch (IllegalArgumentException ex) {
			// The message begins with the name of the option.
			throw new FlagException(
					"--database-" + String.valueOf(ex.getMessage()).replaceFirst("^tablePrefix", "table-prefix"));
		}
		catch (SQLException ex) {
			throw new FlagException("no driver accepts --database-url. The command only has that of PostgreSQL; "
					+ "copy the jar of another one to lib/jdbc-driver.jar in the directory of the distribution");
		}
	}

	/** Reads the flags that say how to connect. */
	static HikariConfig connections(FlagValues values) throws SQLException {
		String url = values.text(EtcdFlag.DATABASE_URL);
		JdbcUrls.check(url);
		if (!url.startsWith("jdbc:postgresql:")) {
			DriverManager.getDriver(JdbcUrls.address(url));
		}
		HikariConfig config = new HikariConfig();
		config.setJdbcUrl(url);
		config.setUsername(Strings.emptyToNull(values.text(EtcdFlag.DATABASE_USER)));
		config.setPassword(Strings.emptyToNull(values.text(EtcdFlag.DATABASE_PASSWORD)));
		return config;
	}

	/** Closes the pool that {@link #database} has created for these options, if any. */
	static void closePool(KvServerOptions options) {
		if (options.store().database() instanceof JdbcDatabase database) {
			((StorePool) database.dataSource()).close();
		}
	}

}
