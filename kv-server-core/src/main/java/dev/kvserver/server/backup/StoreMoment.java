package dev.kvserver.server.backup;

import java.time.Instant;

/**
 * When a member has reached a position.
 *
 * @param position the position
 * @param time the time of the member, not before the last change up to the position
 */
public record StoreMoment(StorePosition position, Instant time) {

}
