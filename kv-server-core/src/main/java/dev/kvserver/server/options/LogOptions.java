package dev.kvserver.server.options;

/**
 * Options of the write-ahead log.
 *
 * @param sync when writes are synced to the disk. Default before they are acknowledged
 * @param flush how much of the log a start has to replay at most
 */
public record LogOptions(SyncPolicy sync, FlushPolicy flush) {

	/** Syncs every write. */
	public static final LogOptions DEFAULTS = new LogOptions(SyncPolicy.ALWAYS, FlushPolicy.DEFAULTS);

}
