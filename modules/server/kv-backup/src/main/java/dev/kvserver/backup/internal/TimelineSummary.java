package dev.kvserver.backup.internal;

import java.time.Instant;
import java.util.List;

import dev.kvserver.backup.BackupKeys;
import org.jspecify.annotations.Nullable;

/**
 * Describes a timeline: a history of one server or cluster. A new timeline begins after a
 * restore, after a loss of data, and when changes could not be archived. The summary is
 * derived from the object names, so it does not show whether an object is damaged.
 *
 * @param name its name, which begins with the time of its start
 * @param clusterId the cluster id, as derived from the cluster's configuration; 0 if
 * unknown
 * @param parent the timeline whose place it has taken; empty for none
 * @param ranges what can be restored, oldest first: one range unless objects are missing,
 * and none before the first snapshot
 * @param snapshots the number of snapshots
 * @param segments the number of objects with changes
 * @param sizeBytes the size of all objects
 * @param keyIds the ids of the {@linkplain BackupKeys keys} of the objects
 * @param verified when a server last verified the timeline; {@code null} for never
 */
public record TimelineSummary(String name, long clusterId, String parent, List<Range> ranges, int snapshots,
		int segments, long sizeBytes, List<String> keyIds, @Nullable Instant verified) {

	/**
	 * Consecutive states, both ends included.
	 *
	 * @param firstRevision the revision of the oldest one
	 * @param firstTime its time
	 * @param lastRevision the revision of the newest one
	 * @param lastTime its time
	 */
	public record Range(long firstRevision, Instant firstTime, long lastRevision, Instant lastTime) {

		@Override
		public String toString() {
			return "revision %d (%s) to %d (%s)".formatted(this.firstRevision, this.firstTime, this.lastRevision,
					this.lastTime);
		}

	}

}
