package dev.kvserver.backup.internal;

import java.time.Instant;

import dev.kvserver.api.internal.Checks;
import org.jspecify.annotations.Nullable;

/**
 * The state to restore. With neither a revision nor a time, it is the newest one.
 *
 * @param timeline the name of the timeline; {@code null} for the newest one that has the
 * state
 * @param revision the revision, or 0 for none. The state has the leases and users that
 * the store had just before the next revision
 * @param time the time on the leader's clock; {@code null} for none. The state has no
 * later change, and can lack the changes of the preceding 100 milliseconds
 */
public record RestorePoint(@Nullable String timeline, long revision, @Nullable Instant time) {

	/** The newest state. */
	public static final RestorePoint LATEST = new RestorePoint(null, 0, null);

	/**
	 * Checks the values.
	 * @throws IllegalArgumentException if the revision is negative, or given with a time
	 */
	public RestorePoint {
		Checks.require(revision == 0 || (revision > 0 && time == null), "revision", revision,
				"above 0, and not with a time");
	}

	@Override
	public String toString() {
		if (this.revision > 0) {
			return "revision " + this.revision;
		}
		return (this.time != null) ? "the state at " + this.time : "the newest state";
	}

}
