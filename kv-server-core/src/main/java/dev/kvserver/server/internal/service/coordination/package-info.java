/**
 * Elections and locks, implemented with transactions, leases and watches (etcd-contract
 * section 2.14).
 * <p>
 * Start reading at {@code ElectionService} and {@code LockService}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.coordination;

import org.jspecify.annotations.NullMarked;
