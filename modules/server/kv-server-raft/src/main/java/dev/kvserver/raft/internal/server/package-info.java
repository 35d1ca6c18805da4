/**
 * The ways to run with a peer port: a single server that can grow, a member of a cluster
 * whose membership clients manage, and a replica with the autopilot.
 * <p>
 * Start reading at {@code RaftServerProvider}.
 * <p>
 * The core's {@code MajorityMonitor} decides that the majority is lost, from the
 * connections of the member or the polls of the autopilot. It only fails the calls of
 * {@code KvServer.store()}, so the ports behave like etcd's. A client of external servers
 * has to detect an outage from their responses ({@code OutageDetector}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.server;

import org.jspecify.annotations.NullMarked;
