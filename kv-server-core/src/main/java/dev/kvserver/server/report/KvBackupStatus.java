package dev.kvserver.server.report;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The state of the backups, as one member sees it. A member that does not lead reads it
 * from the location, so its view can be an interval behind.
 */
public interface KvBackupStatus {

	/** Where the backups are, as it is configured. */
	String location();

	/** Whether this member makes them. */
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
	 * When a restored backup was last equal to the live data; {@code null} for never.
	 */
	@Nullable Instant lastVerified();

	/**
	 * How many attempts to read, write or verify backups have failed since this member
	 * was opened.
	 */
	long failures();

	/** What is wrong now, as sentences for users; empty if nothing is. */
	List<String> problems();

}
