package dev.kvserver.spring.boot.server.properties;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.PathProperty;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Storage properties of the embedded server.
 */
public class StoreProperties {

	/** The default of etcd's --backend-batch-limit. */
	private static final int MAX_UNSYNCED_WRITES = 10_000;

	private static final DataSize MIN_QUOTA = DataSize.ofKilobytes(64);

	/**
	 * Type of the store. Defaults to 'jdbc' if 'kv-spring-boot-starter-jdbc' is on the
	 * class path, and to 'auto' otherwise. The type 'auto' selects 'rocksdb' if a data
	 * directory is set, and 'memory' otherwise.
	 */
	private @Nullable StoreType type;

	/**
	 * Name of the store (etcd: --initial-cluster-token). Must be the same for all
	 * instances that share the store. Members, tables and backups that belong to a store
	 * with another name are rejected. Defaults to 'spring.application.name' for a store
	 * in a database, and to 'etcd-cluster' otherwise.
	 */
	@Setting(Treatment.KEY_PREFIX)
	private @Nullable String name;

	/**
	 * Data directory, as a path or a 'file:' URL (etcd: --data-dir). Created if it does
	 * not exist. Only one server can use it at a time. On Kubernetes, it defaults to a
	 * directory in /var/lib/kv if a volume is mounted there. An empty value rules out
	 * that default. A directory requires 'kv-spring-boot-starter-rocksdb'.
	 */
	@Setting({ Treatment.NAMES_DATA, Treatment.VERBATIM, Treatment.KEEPS_EMPTY })
	private @Nullable String dataDir;

	/** Whether the data directory was set to an empty value. */
	private boolean dataDirEmpty;

	/**
	 * Directory of the write-ahead log (etcd: --wal-dir). Defaults to a directory inside
	 * the data directory.
	 */
	@Setting({ Treatment.NAMES_DATA, Treatment.VERBATIM })
	private @Nullable String walDir;

	/**
	 * Path of an etcd snapshot or etcd database file to import. The data directory must
	 * be empty. For a store in a database, the file is imported if the tables are empty.
	 * Remove this property after the first start.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String restoreFrom;

	/**
	 * Number to add to the revision of restored data, so that it exceeds every revision
	 * that clients have seen (etcdutl: --bump-revision). All earlier revisions then count
	 * as compacted, so that clients restart their watches (etcdutl: --mark-compacted).
	 */
	private long restoreBumpRevision;

	/**
	 * Whether the store takes its revision from the clock, so that fencing tokens never
	 * repeat and watchers notice if it was replaced or restored. If disabled, revisions
	 * begin at 1 and have no gaps, as in etcd. When not set, it is enabled, but an
	 * existing store keeps its small revisions.
	 */
	private @Nullable Boolean continueRevisions;

	/**
	 * Identifiers of the writes that should be discarded when two copies of the store
	 * have diverged. Take the values from the log message that reports the conflict. Each
	 * value only applies to the conflict for which it was logged.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> discardHistory = new ArrayList<>();

	/**
	 * Size of RocksDB's block cache, outside of the heap. When not set, a sixteenth of
	 * the maximum heap size, up to 64MB.
	 */
	private @Nullable DataSize blockCacheSize;

	/**
	 * Maximum size of the data (etcd: --quota-backend-bytes). When the quota is exceeded,
	 * writes are rejected and an alarm is raised. Defaults to 2GB. A negative value means
	 * no limit. A store in a database remembers its last quota, which is initially 44MB.
	 * Each instance must be able to hold that much data.
	 */
	private @Nullable DataSize quota;

	/**
	 * Maximum size of the keys with a prefix, by that prefix in brackets, as in
	 * '[logs/]'. A star stands for everything up to the next slash, and each match has a
	 * quota of its own. A client's write is rejected if it would grow a prefix beyond its
	 * quota.
	 */
	private Map<String, DataSize> prefixQuotas = new LinkedHashMap<>();

	/**
	 * When to sync writes to disk (etcd: --unsafe-no-fsync). With 'interval', a power
	 * failure can lose the most recent acknowledged writes. With 'never', it can lose all
	 * writes.
	 */
	private Fsync fsync = Fsync.ALWAYS;

	/**
	 * Maximum time between an acknowledged write and its sync to disk when
	 * 'kv.server.store.fsync' is 'interval' (etcd: --backend-batch-interval).
	 */
	private Duration fsyncInterval = Duration.ofMillis(100);

	@NestedConfigurationProperty
	@Setting(Treatment.DEPLOYMENT_ONLY)
	private final JdbcStoreProperties jdbc = new JdbcStoreProperties();

	public @Nullable StoreType getType() {
		return this.type;
	}

	public void setType(@Nullable StoreType type) {
		this.type = type;
	}

	public @Nullable String getName() {
		return this.name;
	}

	public void setName(@Nullable String name) {
		this.name = name;
	}

	public @Nullable String getDataDir() {
		return this.dataDir;
	}

	public void setDataDir(@Nullable String dataDir) {
		this.dataDir = StringUtils.hasText(dataDir) ? dataDir : null;
		this.dataDirEmpty = dataDir != null && this.dataDir == null;
	}

	/**
	 * Whether the properties rule out a data directory, either with the type
	 * {@code memory} or with an empty {@code data-dir}.
	 */
	public boolean excludesDataDir() {
		return this.type == StoreType.MEMORY || this.dataDirEmpty;
	}

	/** Whether a type other than {@code jdbc} is set. */
	public boolean excludesDatabase() {
		return this.type != null && this.type != StoreType.JDBC;
	}

	public @Nullable String getWalDir() {
		return this.walDir;
	}

	public void setWalDir(@Nullable String walDir) {
		this.walDir = StringUtils.hasText(walDir) ? walDir : null;
	}

	public @Nullable String getRestoreFrom() {
		return this.restoreFrom;
	}

	public void setRestoreFrom(@Nullable String restoreFrom) {
		this.restoreFrom = StringUtils.hasText(restoreFrom) ? restoreFrom : null;
	}

	public boolean isContinueRevisions() {
		return this.continueRevisions == null || this.continueRevisions;
	}

	boolean keepsSmallRevisions() {
		return this.continueRevisions == null;
	}

	public void setContinueRevisions(boolean continueRevisions) {
		this.continueRevisions = continueRevisions;
	}

	public long getRestoreBumpRevision() {
		return this.restoreBumpRevision;
	}

	public void setRestoreBumpRevision(long restoreBumpRevision) {
		this.restoreBumpRevision = restoreBumpRevision;
	}

	public List<String> getDiscardHistory() {
		return this.discardHistory;
	}

	public void setDiscardHistory(List<String> discardHistory) {
		this.discardHistory = discardHistory;
	}

	public @Nullable DataSize getBlockCacheSize() {
		return this.blockCacheSize;
	}

	public void setBlockCacheSize(@Nullable DataSize blockCacheSize) {
		this.blockCacheSize = blockCacheSize;
	}

	public @Nullable DataSize getQuota() {
		return this.quota;
	}

	public void setQuota(@Nullable DataSize quota) {
		this.quota = quota;
	}

	public Map<String, DataSize> getPrefixQuotas() {
		return this.prefixQuotas;
	}

	public void setPrefixQuotas(Map<String, DataSize> prefixQuotas) {
		this.prefixQuotas = prefixQuotas;
	}

	public Fsync getFsync() {
		return this.fsync;
	}

	public void setFsync(Fsync fsync) {
		this.fsync = fsync;
	}

	public Duration getFsyncInterval() {
		return this.fsyncInterval;
	}

	public void setFsyncInterval(Duration fsyncInterval) {
		this.fsyncInterval = fsyncInterval;
	}

	public JdbcStoreProperties getJdbc() {
		return this.jdbc;
	}

	/** Returns the options for a store that does not use a database. */
	public StoreOptions options() {
		return options(null);
	}

	/**
	 * Returns the store options. If a database is given, the store is kept in that
	 * database.
	 */
	public StoreOptions options(@Nullable KvDatabase database) {
		OptionsMapper<StoreOptions.Builder> mapper = OptionsMapper
			.of("kv.server.store", StoreOptions.builder().database(database))
			.set("block-cache-size", this.blockCacheSize, (options, size) -> options.blockCacheBytes(size.toBytes()))
			.set("discard-history", this.discardHistory, StoreOptions.Builder::discardedBranches)
			.set("prefix-quotas", this.prefixQuotas, (options, sizes) -> options.prefixQuotaBytes(bytes(sizes)))
			.set("quota", this.quota, StoreProperties::quota);
		if (this.type == StoreType.MEMORY) {
			return mapper.get().build();
		}
		if (this.type == StoreType.ROCKSDB && this.dataDir == null) {
			throw new InvalidConfigurationPropertyValueException("kv.server.store.data-dir", null,
					"It is required when 'kv.server.store.type' is 'rocksdb'.");
		}
		return mapper
			.set("data-dir", this.dataDir,
					(options, path) -> options.dataDirectory(PathProperty.parseStoreDirectory(path)))
			.set("wal-dir", this.walDir,
					(options, path) -> options.walDirectory(PathProperty.parseStoreDirectory(path)))
			.set("jdbc.copy-dir", (database != null) ? this.jdbc.getCopyDir() : null,
					(options, path) -> options.copyDirectory(PathProperty.parse(path)))
			.set("jdbc.key-quota", (database != null) ? this.jdbc.getKeyQuota() : null,
					(options, size) -> options.keyQuotaBytes(size.toBytes()))
			.set("restore-from", this.restoreFrom, StoreProperties::restore)
			.set("restore-bump-revision", this.restoreBumpRevision, this::bumpRevision)
			.get()
			.build();
	}

	private static StoreOptions.Builder quota(StoreOptions.Builder options, DataSize size) {
		Assert.isTrue(size.toBytes() <= 0 || size.compareTo(MIN_QUOTA) >= 0,
				"It must be at least 64KB, or 1MB in a database. A number without a unit means bytes, "
						+ "so add one, as in '100MB'");
		return options.quotaBytes(size.toBytes());
	}

	private static Map<String, Long> bytes(Map<String, DataSize> sizes) {
		return sizes.entrySet()
			.stream()
			.collect(Collectors.toMap(Map.Entry::getKey, (size) -> size.getValue().toBytes()));
	}

	private static StoreOptions.Builder restore(StoreOptions.Builder options, String path) {
		Assert.isTrue(options.build().isDurable(), "A snapshot cannot be restored into a store in memory. "
				+ "Set 'kv.server.store.data-dir', or remove 'kv.server.store.restore-from'");
		return options.restore(RestoreOptions.of(PathProperty.parse(path)));
	}

	private StoreOptions.Builder bumpRevision(StoreOptions.Builder options, long amount) {
		RestoreOptions restore = options.build().restore();
		return (restore != null) ? options.restore(restore.toBuilder().bumpRevision(amount).build()) : options;
	}

	/**
	 * Returns the sync policy. Validates the interval even if the policy does not use it.
	 */
	SyncPolicy syncPolicy() {
		SyncPolicy batches = OptionsMapper.convert("kv.server.store.fsync-interval", this.fsyncInterval,
				() -> new SyncPolicy.Interval(this.fsyncInterval, MAX_UNSYNCED_WRITES));
		return switch (this.fsync) {
			case ALWAYS -> SyncPolicy.ALWAYS;
			case INTERVAL -> batches;
			case NEVER -> SyncPolicy.NEVER;
		};
	}

	/** When writes are synced to disk. */
	public enum Fsync {

		/** Before they are acknowledged. */
		ALWAYS,
		/** Shortly after they were acknowledged. */
		INTERVAL,
		/**
		 * The server leaves syncing to the operating system. Use this only for data that
		 * you can afford to lose.
		 */
		NEVER

	}

	/** Type of a store. */
	public enum StoreType {

		/** {@link #ROCKSDB} when a data directory is set, otherwise {@link #MEMORY}. */
		AUTO,
		/** In memory, lost when the application stops. A data directory is ignored. */
		MEMORY,
		/** In RocksDB, in the data directory. */
		ROCKSDB,

		/**
		 * In a relational database that all instances share. Requires
		 * 'kv-spring-boot-starter-jdbc'.
		 */
		JDBC

	}

}
