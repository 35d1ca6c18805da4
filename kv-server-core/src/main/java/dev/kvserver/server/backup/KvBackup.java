package dev.kvserver.server.backup;

/**
 * The settings of the backups of a server. The module {@code kv-backup} has the
 * implementation, {@code BackupOptions}; applications do not write their own. Instances
 * are a part of the options, so they are immutable and compare by value.
 */
public interface KvBackup {

	/**
	 * Whether a server without data, or a cluster in which no member has any, starts with
	 * its newest backup.
	 * @return {@code true} if it restores by itself
	 */
	boolean restoresIfEmpty();

	/**
	 * Whether the server only restores from the location. Such a server does not own the
	 * location, and does not compare its data with the backups there.
	 * @return {@code true} if it never writes there
	 */
	boolean readOnly();

}
