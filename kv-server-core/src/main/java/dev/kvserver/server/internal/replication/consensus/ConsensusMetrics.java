package dev.kvserver.server.internal.replication.consensus;

import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.support.metrics.LogMetrics;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;

/**
 * The metrics of a {@link Consensus}.
 *
 * @param proposals about the proposals of this member
 * @param log about the log on the disk
 * @param cluster about other members; they stay at 0 for a single server
 */
public record ConsensusMetrics(ProposalMetrics proposals, LogMetrics log, ClusterMetrics cluster) {

}
