package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.server.internal.store.storage.MemberData;

/** How a server starts if it decides only from its options and its own files. */
public enum ConfiguredStart {

	/** Opens the existing data, or restores the snapshot that the options name. */
	OPEN,

	/**
	 * Starts without data, although there may be backups. If the check against the
	 * backups rejects this start, the new files are deleted again, as the advice in the
	 * error message assumes.
	 */
	BEGIN_EMPTY,

	/**
	 * Restores the newest backup. A rejected start is handled as in {@link #BEGIN_EMPTY}.
	 */
	RESTORE_BACKUP;

	/**
	 * Decides how to start. A pure function.
	 * @param hasBackups whether there is a location for backups
	 * @param restores whether a server without data starts with its newest backup
	 * @param found what the data directory contains; empty for data in memory
	 * @param hasLog whether there is a log, which can have writes that the store lacks
	 */
	public static ConfiguredStart of(boolean hasBackups, boolean restores, MemberData.Kind found, boolean hasLog) {
		boolean empty = found == MemberData.Kind.RESTORING || (found == MemberData.Kind.EMPTY && !hasLog);
		if (!empty || !hasBackups) {
			return OPEN;
		}
		return restores ? RESTORE_BACKUP : BEGIN_EMPTY;
	}

}
