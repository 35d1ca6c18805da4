/**
 * The Lease service.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.lease;

import org.jspecify.annotations.NullMarked;
