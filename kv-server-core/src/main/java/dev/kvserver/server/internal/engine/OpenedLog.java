package dev.kvserver.server.internal.engine;

import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.replication.consensus.Consensus;

/**
 * What a {@link LogProvider} has opened.
 *
 * @param parts the result of {@link LogContext#load}
 * @param consensus orders the writes; the engine starts and closes it
 * @param tasks the work that this log adds to that of every server
 * @param spaceAuthority who decides that there is no space for writes
 */
public record OpenedLog(ConsensusParts parts, Consensus consensus, MemberTasks tasks, SpaceAuthority spaceAuthority) {

}
