/**
 * Passes the calls of clients to another member while a replica has no member that can
 * serve them.
 * <p>
 * Start reading at {@code Forwarder}.
 * <p>
 * A replica's client port stays open without an engine ({@code ReplicaBackend}), since
 * all pods have the same probes. Calls of clients pass the application's interceptors
 * there. {@code Forwarder} then sends them to a member with a {@code ReportedCaller},
 * whose permissions that member checks ({@code ReplicaServices}).
 * <p>
 * A {@code ForwardedCall} that has ended counts in the budget for requests until its
 * messages are released. A replica only forwards new calls as fast as the member learns
 * of cancelled ones ({@code CancellationLimiter}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.forwarding;

import org.jspecify.annotations.NullMarked;
