package dev.kvserver.server.internal.shared.backup;

import java.time.Duration;
import java.time.Instant;

/**
 * The end of a timeline that no other timeline continues. The server or cluster with that
 * history owns the location.
 *
 * @param name the name of the timeline
 * @param history the writes of its owner
 * @param lastWrite when the last archived change was made
 * @param sequence a number that changes whenever the owner writes
 * @param responseTime the time within which a living owner writes after a
 * {@linkplain BackupDriver#probe probe}; zero if it has stopped in order
 * @param damaged whether its manifest is missing, damaged, or in a format that this build
 * does not read. The history then only has the revision that the names of objects show
 */
public record TimelineHead(String name, EpochHistory history, Instant lastWrite, long sequence, Duration responseTime,
		boolean damaged) {

	/** Whether the timeline is known to have writes of clients that some data lacks. */
	public boolean isAheadOf(EpochHistory data) {
		return this.damaged ? this.history.revision() > data.revision() : data.lacksClientWritesOf(this.history);
	}

}
