/**
 * The Cluster service, and the calls of other members to the leader.
 * <p>
 * Start reading at {@code ClusterService} and {@code LeaderCalls}.
 * <p>
 * Applying an entry must have the same result on every member. Checks that depend on the
 * current state of the cluster, such as whether enough members are running for a
 * membership change, are done by the leader before the entry is proposed
 * ({@code LeaderCall}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.cluster;

import org.jspecify.annotations.NullMarked;
