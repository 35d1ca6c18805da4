/**
 * Saves the index to a file, and loads it at startup.
 * <p>
 * Start reading at {@code IndexLoader} and {@code Checkpoints}. The index is built from
 * the stored history, or from a checkpoint and the history after it. Checkpoints are
 * written in the background from an immutable view. An incomplete or outdated checkpoint
 * is ignored and deleted.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc.checkpoint;

import org.jspecify.annotations.NullMarked;
