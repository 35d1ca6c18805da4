/**
 * Leases, their keys and their expiry.
 * <p>
 * Start reading at {@code Lessor} and {@code LeaseExpiry}.
 * <p>
 * Leases are granted, revoked and attached to keys by the log thread. A separate thread
 * waits for their deadlines ({@code LeaseDeadlines}); a renewal only changes the deadline
 * of the lease. For expired leases, that thread proposes revocations in batches, so
 * expiry is part of the history like any other write. After a restart, every lease has
 * its full time to live again, unless its remaining time was stored in the log
 * ({@code LeaseCheckpoints}).
 * <p>
 * In a Raft cluster, only the leader knows the remaining time of leases, and other
 * members forward renewals to it. A new leader gives each lease its full time again
 * ({@code LeaseExpiry.lead}). If renewals are logged ({@code Consensus.logsRenewals}),
 * every member tracks the remaining time instead.
 * <p>
 * A new leader extends all leases by the election timeout. As in etcd, a leader whose
 * process was paused does not extend the leases again when it resumes. It can only revoke
 * them if it is still the leader in the same term, and in that case their time to live
 * has really passed.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.lease;

import org.jspecify.annotations.NullMarked;
