package dev.kvserver.raft.internal.snapshot;

import java.nio.file.Path;

import dev.kvserver.server.internal.replication.consensus.StateMachine;

/**
 * A saved state.
 *
 * @param files a directory written by {@link StateMachine#save}, on this or another
 * member; its files are linked or copied, not changed
 * @param index the last entry that the state contains at least
 */
public record SavedState(Path files, long index) {
}
