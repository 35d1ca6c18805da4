package dev.kvserver.server.internal.engine.startup;

import java.util.List;

import dev.kvserver.server.internal.shared.backup.TimelineHead;

/**
 * What a starting server knows of its backup location.
 *
 * @param pending whether the location has neither responded nor failed yet
 * @param unreachable whether the location could not be read, so that its backups are
 * unknown
 * @param owners its owners; none if it is empty, unreachable or not configured
 */
public record BackupLocationView(boolean pending, boolean unreachable, List<Owner> owners) {

	/** There is nothing to compare with. */
	public static final BackupLocationView NONE = new BackupLocationView(false, false, List.of());

	/** The location is being read. */
	public static final BackupLocationView PENDING = new BackupLocationView(true, false, List.of());

	/** The location has failed, or does not respond. */
	public static final BackupLocationView UNREACHABLE = new BackupLocationView(false, true, List.of());

	/**
	 * A server or cluster that owns the location, because no other timeline continues its
	 * timeline.
	 *
	 * @param head the end of its timeline
	 * @param presence whether it still runs
	 */
	public record Owner(TimelineHead head, Presence presence) {

		/** Names the timeline for the operator, with its state. */
		String describe() {
			return this.head.describe((this.presence == Presence.ALIVE) ? "seen serving" : "not serving");
		}

	}

	/** Whether an owner still runs. */
	public enum Presence {

		/** The owner has not been probed, or the probe has not timed out yet. */
		UNKNOWN,

		/** An owner has responded to a probe of this process, at any time. */
		ALIVE,

		/** The owner has shut down cleanly, or has not responded in time. */
		GONE

	}

}
