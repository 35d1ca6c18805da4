package dev.kvserver.raft.peer;

import java.util.function.Consumer;
import java.util.function.LongPredicate;

import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;

/**
 * The handlers for requests of other members.
 *
 * @param self the identity of this member
 * @param version the version of this member
 * @param process a random number that no other process has
 * @param removed whether the member with an id was removed from the cluster
 * @param requests processes messages
 * @param snapshots sends the whole state; may block
 * @param metrics the metrics of this member
 */
public record PeerReceiver(MemberIdentity self, String version, long process, LongPredicate removed,
		PeerRequests requests, Consumer<SnapshotSink> snapshots, ClusterMetrics metrics) {
}
