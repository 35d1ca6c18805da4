/**
 * The interface between the server and the consensus of a cluster, and its implementation
 * for a single server. The implementation with Raft is in the module
 * {@code kv-server-raft}.
 * <p>
 * Start reading at {@code Consensus}, {@code StateMachine} and {@code Leadership}.
 * <p>
 * Every member applies every entry to its {@code StateMachine}, and the member that
 * received the request creates the response. That member finds the caller by the id in
 * the entry's header. A request with an unknown outcome is never sent again, and fails
 * with etcd's timeout error.
 * <p>
 * A member starts with the state that it has last stored, and only a leader knows which
 * later entries were committed. So all calls wait at the {@code StartGate} until the
 * member has completed its first linearizable read ({@code CatchUpInterceptor},
 * {@code GatedKvStore}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.consensus;

import org.jspecify.annotations.NullMarked;
