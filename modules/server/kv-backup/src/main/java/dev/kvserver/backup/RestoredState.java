package dev.kvserver.backup;

import java.time.Instant;

import dev.kvserver.api.KvSpi;
import dev.kvserver.server.backup.StateHash;

/**
 * A state that was read from the backups.
 *
 * @param timeline the name of its timeline
 * @param revision its revision in the backups
 * @param time the time of its last change, or a little later
 * @param newRevision the revision of a server that starts with it
 * @param content what it contains
 */
@KvSpi
public record RestoredState(String timeline, long revision, Instant time, long newRevision, StateHash content) {

}
