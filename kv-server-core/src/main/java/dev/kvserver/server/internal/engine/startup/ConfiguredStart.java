package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.server.internal.store.storage.MemberData;

/** How a server begins that has only its options and its own files to go by. */
public enum ConfiguredStart {

	/** Opens what is there, or what the options say to restore. */
	OPEN,

	/**
	 * Begins without data, although there may be backups. If they refuse that, the new
	 * files are removed again, as the advice in the error assumes.
	 */
	BEGIN_EMPTY,

	/** Restores the newest backup. A refusal is treated as in {@link #BEGIN_EMPTY}. */
	RESTORE_BACKUP;

	/**
	 * Decides the start. A pure function.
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
