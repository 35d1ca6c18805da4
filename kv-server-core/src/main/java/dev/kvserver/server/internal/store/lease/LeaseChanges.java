package dev.kvserver.server.internal.store.lease;

import java.util.List;

/**
 * The changes of a published batch, which the apply thread passes to the lease thread.
 *
 * @param granted the granted leases, which have to be started
 * @param revoked the removed leases, possibly granted by the same batch
 */
record LeaseChanges(List<Lease> granted, List<Lease> revoked) {
}
