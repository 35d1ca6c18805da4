package dev.kvserver.server.backup;

/**
 * A server's backup settings. The module {@code kv-backup} provides the implementation,
 * {@code BackupOptions}; applications do not implement this interface. The settings are
 * part of the server's options, so they are immutable and compared by value.
 */
public interface KvBackup {

	/**
	 * Whether the newest backup is restored at startup if the server has no data. In a
	 * cluster, this happens only if no member has data.
	 * @return {@code true} if the backup is restored automatically
	 */
	boolean restoresIfEmpty();

	/**
	 * Whether the server uses the backup location only to restore from it. In that case,
	 * the server does not own the location, and does not compare its data with the
	 * backups there.
	 * @return {@code true} if the server never writes to the backup location
	 */
	boolean readOnly();

}
