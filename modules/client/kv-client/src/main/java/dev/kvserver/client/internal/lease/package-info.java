/**
 * Internal: keys on leases, as used by locks and registrations.
 * <p>
 * Locks, elections and semaphores use etcd's keys: each contender creates
 * {@code name/lease}, and the oldest keys win. Each transaction that creates keys has its
 * own lease, since revoking the lease is the only reliable way to delete these keys if
 * the response is lost. Code that releases a key or a lease ignores interrupts and the
 * caller's gRPC context.
 */
@NullMarked
package dev.kvserver.client.internal.lease;

import org.jspecify.annotations.NullMarked;
