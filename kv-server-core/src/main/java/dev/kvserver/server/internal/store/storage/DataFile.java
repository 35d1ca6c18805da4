package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;
import java.util.stream.Stream;

/** Everything that a data directory can contain. */
public enum DataFile {

	/** The format and the ids, see {@link MetaFile}. */
	META("meta", true),

	/** The log, unless another directory is configured. */
	LOG("log", true),

	/** The store. */
	DATABASE("db", true),

	/** A checkpoint of the index, for a faster startup. It may be deleted. */
	INDEX("index", true),

	/** When revisions were applied, for compactions and the console. May be deleted. */
	TIMES("revision-times", true),

	/** The snapshots that members send to each other. */
	SNAPSHOT("snapshot", true),

	/**
	 * A member's vote and the end of its log, see {@code ProgressFiles}. The store's
	 * directory has a second copy.
	 */
	PROGRESS("progress", true),

	/** The writes that a member has applied, see {@code HistoryFile}. */
	HISTORY("history", true),

	/**
	 * Exists while data is being restored, and remains if the restore was interrupted.
	 */
	RESTORE("restore", true),

	/** The IDs of the members that are being dropped by forcing a new cluster. */
	FORCED("forced", true),

	/** The member name given in the last completed request to force a new cluster. */
	FORCE_DONE("force-done", false),

	/**
	 * The data of former members, each in a directory that is named after the time when
	 * the data was set aside.
	 */
	SET_ASIDE("set-aside", false),

	/** The temporary files of backups. They may be deleted. */
	BACKUP_WORK("backup-work", false),

	/** The secret that an application has generated for its encrypted values. */
	ENCRYPTION_SECRET("encryption-secret", false),

	/** Held while a server runs. The log directory has its own lock file. */
	LOCK("LOCK", false),

	/** Created by some file systems in their root directory. */
	LOST_AND_FOUND("lost+found", false);

	private final String fileName;

	private final boolean data;

	DataFile(String fileName, boolean data) {
		this.fileName = fileName;
		this.data = data;
	}

	public String fileName() {
		return this.fileName;
	}

	public Path in(Path directory) {
		return directory.resolve(this.fileName);
	}

	/**
	 * Whether a file is a part of the data, or is a temporary file that will replace a
	 * data file.
	 */
	static boolean isData(Path file) {
		return Stream.of(values()).anyMatch((each) -> each.data && each.is(file));
	}

	/** Whether a file may remain in a directory that has no data. */
	static boolean outlivesData(Path file) {
		return Stream.of(values()).anyMatch((each) -> !each.data && each.is(file));
	}

	private boolean is(Path file) {
		return file.endsWith(this.fileName) || file.endsWith(this.fileName + ".tmp");
	}

}
