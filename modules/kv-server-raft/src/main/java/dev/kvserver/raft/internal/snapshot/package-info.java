/**
 * The whole state of a member, for others that are too far behind for the log.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.snapshot;

import org.jspecify.annotations.NullMarked;
