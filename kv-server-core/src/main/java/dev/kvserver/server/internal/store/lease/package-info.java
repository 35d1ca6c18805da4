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
 * Only the leader knows the remaining time of leases. Other members forward renewals to
 * it. A new leader gives each lease its full time again ({@code LeaseExpiry.lead}).
 * <p>
 * A new leader extends all leases by the election timeout. A leader that was suspended
 * does not extend them again: it can only revoke them if it still leads in the same term,
 * and their time to live has then passed, as in etcd.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.lease;

import org.jspecify.annotations.NullMarked;
