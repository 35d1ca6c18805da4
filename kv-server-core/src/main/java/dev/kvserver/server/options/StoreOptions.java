package dev.kvserver.server.options;

import java.nio.file.Path;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.backup.KvBackup;

/**
 * Where the data is stored, and how much memory and space it can use.
 *
 * @param dataDirectory the data directory; {@code null}, the default, keeps the data in
 * memory
 * @param walDirectory the directory of the write-ahead log; {@code null}, the default,
 * for one in the data directory
 * @param restore the snapshot to create the data from if the data directory is empty;
 * {@code null}, the default, for none
 * @param quotaBytes the space the data can use before writes are refused with NOSPACE; 0
 * for the default, etcd's 2 GiB; negative for no limit
 * @param blockCacheBytes memory of RocksDB's block cache. Default 64 MiB
 * @param backup makes the backups; {@code null}, the default, for none
 * @param discardedBranches the writes that may be given up where two histories have met,
 * by the names in the log. Default none
 */
public record StoreOptions(@Nullable Path dataDirectory, @Nullable Path walDirectory, @Nullable RestoreOptions restore,
		long quotaBytes, long blockCacheBytes, @Nullable KvBackup backup, List<String> discardedBranches) {

	/** etcd's quota: 2 GiB. */
	public static final long QUOTA_BYTES_DEFAULT = 2L << 30;

	/** Keeps the data in memory. */
	public static final StoreOptions DEFAULTS = new StoreOptions(null, null, null, QUOTA_BYTES_DEFAULT,
			64L * 1024 * 1024, null, List.of());

	/**
	 * Checks every value.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public StoreOptions {
		Checks.require(walDirectory == null || dataDirectory != null, "walDirectory", walDirectory,
				"only together with dataDirectory");
		Checks.require(restore == null || restore.backup() != null || dataDirectory != null, "restore", restore,
				"only together with dataDirectory");
		Checks.notNegative(blockCacheBytes, "blockCacheBytes");
		Checks.require(discardedBranches.stream().allMatch(EpochHistory.BRANCH.asMatchPredicate()), "discardedBranches",
				discardedBranches, "names from the log, such as 5f3a9c01d2e4b687-29");
		discardedBranches = List.copyOf(discardedBranches);
	}

	/**
	 * Stores the data in a directory.
	 * @param data see {@link #dataDirectory()}
	 * @param wal see {@link #walDirectory()}
	 * @return the changed options
	 */
	public StoreOptions withDirectories(@Nullable Path data, @Nullable Path wal) {
		return new StoreOptions(data, wal, this.restore, this.quotaBytes, this.blockCacheBytes, this.backup,
				this.discardedBranches);
	}

	/**
	 * Changes the snapshot to create the data from.
	 * @param value see {@link #restore()}
	 * @return the changed options
	 */
	public StoreOptions withRestore(@Nullable RestoreOptions value) {
		return new StoreOptions(this.dataDirectory, this.walDirectory, value, this.quotaBytes, this.blockCacheBytes,
				this.backup, this.discardedBranches);
	}

	/**
	 * Changes the quota.
	 * @param value see {@link #quotaBytes()}
	 * @return the changed options
	 */
	public StoreOptions withQuotaBytes(long value) {
		return new StoreOptions(this.dataDirectory, this.walDirectory, this.restore, value, this.blockCacheBytes,
				this.backup, this.discardedBranches);
	}

	/** Returns a copy with another {@link #blockCacheBytes()}. */
	public StoreOptions withBlockCacheBytes(long value) {
		return new StoreOptions(this.dataDirectory, this.walDirectory, this.restore, this.quotaBytes, value,
				this.backup, this.discardedBranches);
	}

	/** Returns a copy with another {@link #backup()}. */
	public StoreOptions withBackup(@Nullable KvBackup value) {
		return new StoreOptions(this.dataDirectory, this.walDirectory, this.restore, this.quotaBytes,
				this.blockCacheBytes, value, this.discardedBranches);
	}

	/** Returns a copy with other {@link #discardedBranches()}. */
	public StoreOptions withDiscardedBranches(List<String> value) {
		return new StoreOptions(this.dataDirectory, this.walDirectory, this.restore, this.quotaBytes,
				this.blockCacheBytes, this.backup, value);
	}

	/**
	 * Whether a server without data starts with its newest backup.
	 * @return {@code false} if it does not, or if a {@link #restore()} comes first
	 */
	public boolean restoresBackup() {
		return this.backup != null && this.backup.restoresIfEmpty() && this.restore == null;
	}

}
