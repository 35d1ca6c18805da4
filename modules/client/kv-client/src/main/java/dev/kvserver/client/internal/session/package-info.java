/**
 * Internal: keys on leases, as used by locks and registrations.
 * <p>
 * Locks, elections and semaphores use etcd's keys: each contender creates
 * {@code name/lease}, and the oldest keys win. Each has its own lease, since a request
 * without a response may have created a key, which only revoking the lease deletes for
 * certain. Whatever releases a key or a lease ignores interrupts and the caller's gRPC
 * context.
 */
@NullMarked
package dev.kvserver.client.internal.session;

import org.jspecify.annotations.NullMarked;
