package dev.kvserver.server.options;

/**
 * Options of the write-ahead log. A start replays the log from the last flush of the
 * store, and log files before it are deleted. The store is always flushed after 64 MiB of
 * log; these limits can only cause earlier flushes.
 *
 * @param sync when writes are synced to the disk
 * @param entriesMax number of log entries after which to flush, 0 for no limit. Small
 * numbers create many small files, which the store has to merge
 * @param filesMax number of log files above which to flush, 0 for no limit
 */
public record LogOptions(SyncPolicy sync, int entriesMax, int filesMax) {

	/**
	 * Syncs every write, and has no limit of entries: under load, etcd's 10,000 entries
	 * would cause several flushes per second, and 64 MiB of log are replayed in seconds.
	 * The number of files is that of etcd, and is only reached if the disk is too slow.
	 */
	public static final LogOptions DEFAULTS = of(SyncPolicy.ALWAYS);

	/** Checks the limits. */
	public LogOptions {
		Checks.require(entriesMax >= 0, "entriesMax", entriesMax, ">= 0");
		Checks.require(filesMax >= 0, "filesMax", filesMax, ">= 0");
	}

	/** Returns the default limits with a sync policy. */
	public static LogOptions of(SyncPolicy value) {
		return new LogOptions(value, 0, 5);
	}

	/** Returns a copy with another {@link #entriesMax()}. */
	public LogOptions withEntriesMax(int value) {
		return new LogOptions(this.sync, value, this.filesMax);
	}

	/** Returns a copy with another {@link #filesMax()}. */
	public LogOptions withFilesMax(int value) {
		return new LogOptions(this.sync, this.entriesMax, value);
	}

}
