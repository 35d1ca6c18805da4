package dev.kvserver.server.internal.engine;

import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.replication.consensus.Consensus;

/**
 * The result of {@link LogProvider#open}.
 *
 * @param parts the result of {@link LogContext#load}
 * @param consensus orders the writes; the engine starts and closes it
 * @param tasks the additional tasks that this log needs
 * @param spaceAuthority who decides that there is no space for writes
 */
public record OpenedLog(ConsensusParts parts, Consensus consensus, MemberTasks tasks, SpaceAuthority spaceAuthority) {

}
