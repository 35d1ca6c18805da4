/**
 * The Lease service.
 * <p>
 * Start reading at {@code LeaseService} and {@code KeepAliveStream}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.lease;

import org.jspecify.annotations.NullMarked;
