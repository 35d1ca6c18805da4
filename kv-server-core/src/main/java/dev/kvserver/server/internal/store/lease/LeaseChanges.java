package dev.kvserver.server.internal.store.lease;

import java.util.List;

/**
 * The lease changes in a published batch. The apply thread passes them to the lease
 * thread.
 *
 * @param granted the granted leases, whose timers have to be started
 * @param revoked the removed leases, possibly granted by the same batch
 */
record LeaseChanges(List<Lease> granted, List<Lease> revoked) {
}
