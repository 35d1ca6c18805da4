package dev.kvserver.server.internal.shared.backup;

/**
 * A point in the history of a store. It is the same on all members. A revision alone is
 * not enough, since changes of leases, users and roles do not create a revision.
 *
 * @param index the last entry of the log that is included
 * @param revision the revision after that entry
 */
public record StorePosition(long index, long revision) {

}
