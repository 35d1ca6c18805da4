package dev.kvserver.server.internal.shared.backup;

import java.time.Instant;

/**
 * The time at which a member reached a position.
 *
 * @param position the position
 * @param time the time on the member's clock, which is not earlier than the last change
 * up to the position
 * @param exact whether the changes since the previous position were made in the last
 * tenth of a second. Otherwise, they can be much older
 */
public record TimedPosition(StorePosition position, Instant time, boolean exact) {

	/** Creates an exact position. */
	public TimedPosition(StorePosition position, Instant time) {
		this(position, time, true);
	}

}
