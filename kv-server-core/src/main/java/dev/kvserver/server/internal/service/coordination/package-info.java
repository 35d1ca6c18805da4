/**
 * Elections and locks, implemented with transactions, leases and watches (etcd-contract
 * section 2.14).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.coordination;

import org.jspecify.annotations.NullMarked;
