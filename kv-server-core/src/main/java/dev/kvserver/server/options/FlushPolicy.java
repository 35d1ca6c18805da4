package dev.kvserver.server.options;

/**
 * When the store is flushed to disk. A start replays the log from the last flush, and log
 * files before it are deleted. The store is always flushed after 64 MiB of log; these
 * limits can only cause earlier flushes.
 *
 * @param entriesMax number of log entries after which to flush, 0 for no limit. Small
 * numbers create many small files, which the store has to merge
 * @param filesMax number of log files above which to flush, 0 for no limit
 */
public record FlushPolicy(int entriesMax, int filesMax) {

	/**
	 * No limit of entries: under load, etcd's 10,000 entries would cause several flushes
	 * per second, and 64 MiB of log are replayed in seconds. The number of files is that
	 * of etcd, and is only reached if the disk is too slow.
	 */
	public static final FlushPolicy DEFAULTS = new FlushPolicy(0, 5);

	/**
	 * Checks the limits.
	 */
	public FlushPolicy {
		Checks.require(entriesMax >= 0, "entriesMax", entriesMax, ">= 0");
		Checks.require(filesMax >= 0, "filesMax", filesMax, ">= 0");
	}

	/** Returns a copy with another {@link #entriesMax()}. */
	public FlushPolicy withEntriesMax(int value) {
		return new FlushPolicy(value, this.filesMax);
	}

	/** Returns a copy with another {@link #filesMax()}. */
	public FlushPolicy withFilesMax(int value) {
		return new FlushPolicy(this.entriesMax, value);
	}

}
