package dev.kvserver.server.internal.shared.backup;

import java.time.Duration;
import java.time.Instant;

/**
 * The end of a timeline that no other timeline continues. The server or cluster with that
 * history owns the location.
 *
 * @param name the name of the timeline
 * @param history the writes of its owner
 * @param lastWrite the latest time at which the last archived change can have been made
 * @param sequence a number that changes whenever the owner writes
 * @param responseTime the time within which a running owner writes in response to a
 * {@linkplain BackupDriver#probe probe}; zero if the owner shut down gracefully
 * @param damaged whether its manifest is missing, damaged, or in a format that this build
 * does not read. In that case, the history only holds the revision found in the object
 * names
 */
public record TimelineHead(String name, EpochHistory history, Instant lastWrite, long sequence, Duration responseTime,
		boolean damaged) {

	/**
	 * Whether the timeline is known to have client writes that the given history lacks.
	 */
	public boolean isAheadOf(EpochHistory data) {
		return this.damaged ? this.history.revision() > data.revision() : data.lacksClientWritesOf(this.history);
	}

	/**
	 * Describes the timeline for an operator who must choose between two histories.
	 * @param activity whether its owner is serving, such as "not serving"
	 */
	public String describe(String activity) {
		return "the timeline " + this.name + " " + this.history.describeArchived(this.lastWrite, activity);
	}

}
