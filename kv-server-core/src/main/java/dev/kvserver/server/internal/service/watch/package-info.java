/**
 * Watchers, and the delivery of events to them.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.watch;

import org.jspecify.annotations.NullMarked;
