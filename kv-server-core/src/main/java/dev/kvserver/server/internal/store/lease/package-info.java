/**
 * Leases, their keys and their expiry.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.lease;

import org.jspecify.annotations.NullMarked;
