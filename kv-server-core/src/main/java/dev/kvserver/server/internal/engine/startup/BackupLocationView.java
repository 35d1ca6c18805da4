package dev.kvserver.server.internal.engine.startup;

import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.backup.TimelineHead;

/**
 * What a starting server knows of its backup location.
 *
 * @param pending whether the location has neither responded nor failed yet
 * @param owners its owners; none if it is empty, unreachable or not configured
 * @param unsupported why this build cannot read it, {@code null} if it can
 */
public record BackupLocationView(boolean pending, List<Owner> owners,
		@Nullable UnsupportedFormatException unsupported) {

	/** There is nothing to compare with. */
	public static final BackupLocationView NONE = new BackupLocationView(false, List.of(), null);

	/** The location is being read. */
	public static final BackupLocationView PENDING = new BackupLocationView(true, List.of(), null);

	/**
	 * A server or cluster whose history ends at the location.
	 *
	 * @param timeline the name of its timeline
	 * @param history its writes
	 * @param presence whether it still runs
	 * @param damaged see {@link TimelineHead#damaged()}
	 */
	public record Owner(String timeline, EpochHistory history, Presence presence, boolean damaged) {
	}

	/** Whether an owner still runs. */
	public enum Presence {

		/** The owner has not been probed, or the probe has not timed out yet. */
		UNKNOWN,

		/** The owner has responded to the probe. */
		ALIVE,

		/** The owner has shut down cleanly, or has not responded in time. */
		GONE

	}

}
