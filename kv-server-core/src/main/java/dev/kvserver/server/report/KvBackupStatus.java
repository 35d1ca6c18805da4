package dev.kvserver.server.report;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The state of the backups, as one member sees it. A member that does not lead reads it
 * from the location, so its view can be an interval behind.
 *
 * @param location where the backups are, as it is configured
 * @param uploading whether this member makes them
 * @param timeline the name of the current timeline; empty until it is known
 * @param archivedRevision the newest revision that can be restored; 0 for none
 * @param unarchived the age of the oldest change that could not be restored; zero if
 * there is none
 * @param lastSnapshot when the newest snapshot was taken; {@code null} for none
 * @param lastVerified when a restored backup was last equal to the live data;
 * {@code null} for never
 * @param failures how many attempts to read, write or verify backups have failed since
 * this member was opened
 * @param problems what is wrong now, as sentences for users; empty if nothing is
 */
public record KvBackupStatus(String location, boolean uploading, String timeline, long archivedRevision,
		Duration unarchived, @Nullable Instant lastSnapshot, @Nullable Instant lastVerified, long failures,
		List<String> problems) {

	/** Copies the list. */
	public KvBackupStatus {
		problems = List.copyOf(problems);
	}

}
