package dev.kvserver.backup.internal;

import java.time.Instant;

import dev.kvserver.server.internal.shared.backup.StateHash;

/**
 * A state that was read from the backups.
 *
 * @param timeline the name of its timeline
 * @param revision its revision in the backups
 * @param time the time of its last change, or a little later
 * @param newRevision the revision of a server that starts with it
 * @param content what it contains
 */
public record RestoredState(String timeline, long revision, Instant time, long newRevision, StateHash content) {

}
