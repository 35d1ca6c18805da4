/**
 * Threads, memory limits, metrics and formats that all layers use. Does not depend on the
 * server's data.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support;

import org.jspecify.annotations.NullMarked;
