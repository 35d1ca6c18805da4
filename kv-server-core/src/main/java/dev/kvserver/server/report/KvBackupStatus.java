package dev.kvserver.server.report;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The state of the backups, as one member sees it. A follower reads the state from the
 * backup location, so its view can lag by one backup interval.
 */
public interface KvBackupStatus {

	/** The backup location, as configured. */
	String location();

	/** Whether this member writes the backups. */
	boolean uploading();

	/** The name of the current timeline; empty until it is known. */
	String timeline();

	/** The newest revision that can be restored; 0 for none. */
	long archivedRevision();

	/**
	 * The age of the oldest change that is not in the backups yet; zero if there is none.
	 */
	Duration unarchived();

	/** When the newest snapshot was taken; {@code null} for none. */
	@Nullable Instant lastSnapshot();

	/**
	 * When a test restore of a backup last matched the live data; {@code null} for never.
	 */
	@Nullable Instant lastVerified();

	/**
	 * How many attempts to read, write or verify backups have failed since this member
	 * was opened.
	 */
	long failures();

	/** The current problems, as human-readable sentences; empty if there are none. */
	List<String> problems();

}
