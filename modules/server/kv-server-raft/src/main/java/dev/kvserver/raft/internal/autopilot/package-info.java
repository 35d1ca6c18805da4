/**
 * Keeps the voting members of a cluster as they are configured: replaces those that have
 * lost their data, and follows changes of the size. Passes the calls of a replica to
 * others while it cannot serve them itself.
 * <p>
 * Start reading at {@code Autopilot}, {@code StartPolicy} and {@code MembershipPlanner}.
 * <p>
 * Each replica asks the others for their states once a second, over the peer port ({@code
 * ReplicaPoller}, {@code ReplicaStateService}). All decisions follow from one such {@code
 * ClusterView} and from the replica's own files. The autopilot keeps no state in the log,
 * so a new leader continues where the old one left off.
 * <p>
 * {@code StartPolicy} is a pure function from a {@code StartContext} (directory, options,
 * view, backup location, time) to a {@code StartAction} with its reason. {@code
 * MemberLifecycle} builds the context and executes the action, on the supervisor's
 * thread, which opens and closes all engines. It tells an engine how to begin with a
 * {@code DataStart}.
 * <p>
 * {@code MembershipPlanner} is a pure function on the leader, and returns one change of
 * members. Replicas never request a change. The changes pass the same checks as a
 * client's changes, and joining and forming use the same code as without autopilot
 * ({@code ClusterBootstrap}, {@code FirstStart}). So Raft's safety does not depend on a
 * view being right.
 * <p>
 * {@code ForceNewClusterPolicy} is the part of the decision that makes forcing a new
 * cluster safe even though all replicas share one configuration. Forcing also gives the
 * log a new identity, which {@code HistoryGuard} keeps apart from the old one.
 * <p>
 * {@code SpaceRule} lets the leader raise and disarm the NOSPACE alarm. Members only
 * report what they are short of. {@code LeadershipRule} moves the leadership from a
 * member without space.
 * <p>
 * If a stopped member has writes that the leader lacks, the leader performs a recovery at
 * once ({@code MembershipPlanner.lostWrites}). After that, no revision is assigned twice,
 * and each side has a write of its own by which the operator can identify it.
 * <p>
 * The application's calls use the local engine while the member votes and has applied the
 * leader's commit index from the previous poll. Otherwise {@code RoutedKvStore} sends
 * them to the peer port of a member ({@code ReplicaLink}), which serves etcd's services
 * there with all permissions. A member that cannot serve rejects these calls without
 * executing them ({@code ReplicaCalls}), so they can be sent elsewhere.
 * <p>
 * After the loss of all data, the first voter starts alone with the restored backup, and
 * the others are added.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.autopilot;

import org.jspecify.annotations.NullMarked;
