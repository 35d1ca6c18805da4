/**
 * The interface between the server and the consensus of a cluster, and its implementation
 * for a single server. The implementation with Raft is in the module
 * {@code kv-server-raft}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.consensus;

import org.jspecify.annotations.NullMarked;
