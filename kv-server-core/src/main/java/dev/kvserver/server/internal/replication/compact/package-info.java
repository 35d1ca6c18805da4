/**
 * Automatic compaction.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.compact;

import org.jspecify.annotations.NullMarked;
