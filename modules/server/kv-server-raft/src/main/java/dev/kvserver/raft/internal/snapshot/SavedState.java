package dev.kvserver.raft.internal.snapshot;

import java.nio.file.Path;

import dev.kvserver.server.internal.replication.consensus.StateMachine;

/**
 * A saved state.
 *
 * @param files a directory written by {@link StateMachine#save}, on this or another
 * member; its files are linked or copied, not changed
 * @param index the state includes all entries up to this index, and possibly more
 */
public record SavedState(Path files, long index) {
}
