package dev.kvserver.server.internal.replication.consensus;

import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.support.metrics.LogMetrics;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;

/**
 * The metrics of a {@link Consensus}.
 *
 * @param proposals the metrics for this member's proposals
 * @param log the metrics for the log on disk
 * @param cluster the metrics for other members; these metrics stay at 0 for a single
 * server
 */
public record ConsensusMetrics(ProposalMetrics proposals, LogMetrics log, ClusterMetrics cluster) {

}
