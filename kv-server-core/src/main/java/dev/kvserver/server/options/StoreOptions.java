package dev.kvserver.server.options;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Libraries;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import org.jspecify.annotations.Nullable;

/**
 * Where the data is stored, and how much memory and space it can use.
 */
public final class StoreOptions extends KvOptions<StoreOptions.Builder> {

	static {
		// Checked here, since every server loads this class before any generated
		// protobuf class.
		Libraries.requireProtobuf();
	}

	/** etcd's quota: 2 GiB. */
	public static final long QUOTA_BYTES_DEFAULT = 2L << 30;

	/**
	 * Each key counts this much against the quota of its prefix, so less is a mistake.
	 */
	private static final long MIN_PREFIX_QUOTA_BYTES = 256;

	/** Keeps the data in memory. */
	public static final StoreOptions DEFAULTS = builder().build();

	private StoreOptions(Builder builder) {
		super(builder);
		Checks.require(walDirectory() == null || dataDirectory() != null, "walDirectory", walDirectory(),
				"only together with dataDirectory");
		Checks.require(restore() == null || restore().backup() != null || isDurable(), "restore", restore(),
				"only together with dataDirectory or database");
		Checks.require(database() == null || dataDirectory() == null, "database", database(),
				"not together with dataDirectory");
		Checks.require(database() == null || backup() == null, "backup", backup(),
				"not together with database, whose own backups contain the data");
		Checks.require(copyDirectory() == null || database() != null, "copyDirectory", copyDirectory(),
				"only together with database");
		Checks.require(quotaBytes() >= 0 || database() == null, "quotaBytes", quotaBytes(),
				"a limit, since each server on a database has to hold it");
		if (database() != null) {
			requireUsableQuota(quotaBytes(), "quotaBytes");
			requireUsableQuota(keyQuotaBytes(), "keyQuotaBytes");
		}
		Checks.require(keyQuotaBytes() == 0 || database() != null, "keyQuotaBytes", keyQuotaBytes(),
				"only together with database");
		prefixQuotaBytes().forEach(StoreOptions::requireUsablePrefixQuota);
		Checks.notNegative(blockCacheBytes(), "blockCacheBytes");
		Checks.require(discardedBranches().stream().allMatch(EpochHistory.BRANCH.asMatchPredicate()),
				"discardedBranches", discardedBranches(), "names from the log, such as 5f3a9c01d2e4b687-29");
	}

	/**
	 * Rejects a tiny quota, which usually means a forgotten unit. A quota that small
	 * would cause the sessions of all instances to be evicted.
	 */
	private static void requireUsableQuota(long bytes, String name) {
		Checks.require(bytes == 0 || bytes >= 1 << 20, name, bytes,
				"at least 1MB; a number without a unit means bytes");
	}

	private static void requireUsablePrefixQuota(String pattern, long bytes) {
		Checks.require(!pattern.isEmpty() && !pattern.replace("*/", "").contains("*"), "prefixQuotaBytes", pattern,
				"a prefix with a slash after each star, such as tenants/*/");
		Checks.require(bytes > MIN_PREFIX_QUOTA_BYTES, "prefixQuotaBytes", pattern + "=" + bytes,
				"more than 256 bytes, or no key would fit; a number without a unit means bytes");
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/** Whether the data survives the process, in a directory or in a database. */
	public boolean isDurable() {
		return dataDirectory() != null || database() != null;
	}

	/**
	 * The database that stores the data, shared by all servers that use it; {@code null},
	 * the default, for none. Each server keeps a copy of the data, in memory or in its
	 * {@link #copyDirectory()}.
	 */
	public @Nullable KvDatabase database() {
		return this.values.database;
	}

	/**
	 * The directory in which a server that uses a {@link #database()} keeps its copy of
	 * the values. Only the keys are then kept on the heap. The default, {@code null},
	 * keeps the values in memory. A copy directory requires RocksDB. The copy is rebuilt
	 * at each startup and deleted at shutdown. Startup fails if the directory contains
	 * other files, or if another server uses it.
	 */
	public @Nullable Path copyDirectory() {
		return this.values.copyDirectory;
	}

	/** The data directory; {@code null}, the default, keeps the data in memory. */
	public @Nullable Path dataDirectory() {
		return this.values.dataDirectory;
	}

	/**
	 * The directory for the write-ahead log. The default, {@code null}, keeps the log
	 * inside the data directory.
	 */
	public @Nullable Path walDirectory() {
		return this.values.walDirectory;
	}

	/**
	 * The snapshot to create the data from if the data directory or the database is
	 * empty; {@code null}, the default, for none.
	 */
	public @Nullable RestoreOptions restore() {
		return this.values.restore;
	}

	/**
	 * The space the data can use before writes are rejected with NOSPACE; 0, the default,
	 * for etcd's 2 GiB; negative for no limit.
	 * <p>
	 * With a {@link #database()}, the quota is stored in the database, and a setting of 0
	 * keeps the stored value. The stored quota is initially 44 MiB, and must be at least
	 * 1 MiB. The quota limits the heap that the data and its history use. The lowest
	 * setting among the running servers applies, as soon as every server has room for
	 * that much data. A server does not start if its setting would lower the quota so far
	 * that the live data would take more than two thirds of the quota.
	 */
	public long quotaBytes() {
		return this.values.quotaBytes;
	}

	/**
	 * The key quota, which is the part of a {@link #database()}'s quota that is available
	 * for everything except the values. A server with a {@link #copyDirectory()} needs
	 * heap only for this part. The key quota is stored and changed in the same way as the
	 * quota. The default, 0, keeps the stored key quota, which initially equals the whole
	 * quota. A server without a copy directory ignores this setting. The stored key quota
	 * applies only while at least one server has a copy directory.
	 */
	public long keyQuotaBytes() {
		return this.values.keyQuotaBytes;
	}

	/**
	 * The quotas of prefixes, in bytes. Default none. A client's write is rejected with
	 * {@code PREFIX_FULL} if it would grow a prefix beyond its quota. The writes of the
	 * application that embeds the server count, but are never rejected.
	 * <p>
	 * In a prefix, a star stands for everything up to the next slash, and each match has
	 * a quota of its own. If several entries match the same prefix, the one with the
	 * fewest stars applies, and among those the smallest. A key {@code quotas/<prefix>}
	 * with a value such as {@code 20MB} overrides the size for one match.
	 * <p>
	 * A prefix counts its current keys and values, plus 256 bytes for each key. Puts of
	 * up to 4 KB with a lease may exceed the quota by a sixteenth.
	 */
	public Map<String, Long> prefixQuotaBytes() {
		return this.values.prefixQuotaBytes;
	}

	/**
	 * The size of RocksDB's block cache, which is off-heap. The default is a sixteenth of
	 * the maximum heap, up to 64 MiB.
	 */
	public long blockCacheBytes() {
		return this.values.blockCacheBytes;
	}

	/** The backup settings; {@code null}, the default, for none. */
	public @Nullable KvBackup backup() {
		return this.values.backup;
	}

	/**
	 * The history branches whose writes may be discarded. A history has branches if two
	 * copies of the data have diverged. The server logs the branch names when it finds
	 * the conflict. Default none.
	 */
	public List<String> discardedBranches() {
		return this.values.discardedBranches;
	}

	/**
	 * Whether a server without data restores its newest backup at startup.
	 * @return always {@code false} if {@link #restore()} is set, since that option takes
	 * precedence
	 */
	public boolean restoresBackup() {
		return backup() != null && backup().restoresIfEmpty() && restore() == null;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("dataDirectory", dataDirectory(), "walDirectory", walDirectory(), "restore", restore(),
				"quotaBytes", quotaBytes(), "blockCacheBytes", blockCacheBytes(), "backup", backup(),
				"discardedBranches", discardedBranches(), "database", database(), "copyDirectory", copyDirectory(),
				"keyQuotaBytes", keyQuotaBytes(), "prefixQuotaBytes", prefixQuotaBytes());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private @Nullable KvDatabase database;

		private @Nullable Path copyDirectory;

		private @Nullable Path dataDirectory;

		private @Nullable Path walDirectory;

		private @Nullable RestoreOptions restore;

		private long quotaBytes;

		private long keyQuotaBytes;

		private Map<String, Long> prefixQuotaBytes = Map.of();

		private long blockCacheBytes = MemoryPlan.blockCacheBytes();

		private @Nullable KvBackup backup;

		private List<String> discardedBranches = List.of();

		private Builder() {
		}

		/** Sets {@link StoreOptions#database()}. */
		public Builder database(@Nullable KvDatabase value) {
			this.database = value;
			return this;
		}

		/** Sets {@link StoreOptions#copyDirectory()}. */
		public Builder copyDirectory(@Nullable Path value) {
			this.copyDirectory = value;
			return this;
		}

		/** Sets {@link StoreOptions#dataDirectory()}. */
		public Builder dataDirectory(@Nullable Path value) {
			this.dataDirectory = value;
			return this;
		}

		/** Sets {@link StoreOptions#walDirectory()}. */
		public Builder walDirectory(@Nullable Path value) {
			this.walDirectory = value;
			return this;
		}

		/** Sets {@link StoreOptions#restore()}. */
		public Builder restore(@Nullable RestoreOptions value) {
			this.restore = value;
			return this;
		}

		/** Sets {@link StoreOptions#quotaBytes()}. */
		public Builder quotaBytes(long value) {
			this.quotaBytes = value;
			return this;
		}

		/** Sets {@link StoreOptions#keyQuotaBytes()}. */
		public Builder keyQuotaBytes(long value) {
			this.keyQuotaBytes = value;
			return this;
		}

		/** Sets {@link StoreOptions#prefixQuotaBytes()}. */
		public Builder prefixQuotaBytes(Map<String, Long> value) {
			this.prefixQuotaBytes = Map.copyOf(value);
			return this;
		}

		/** Sets {@link StoreOptions#blockCacheBytes()}. */
		public Builder blockCacheBytes(long value) {
			this.blockCacheBytes = value;
			return this;
		}

		/** Sets {@link StoreOptions#backup()}. */
		public Builder backup(@Nullable KvBackup value) {
			this.backup = value;
			return this;
		}

		/** Sets {@link StoreOptions#discardedBranches()}. */
		public Builder discardedBranches(List<String> value) {
			this.discardedBranches = List.copyOf(value);
			return this;
		}

		@Override
		public StoreOptions build() {
			return new StoreOptions(this);
		}

	}

}
