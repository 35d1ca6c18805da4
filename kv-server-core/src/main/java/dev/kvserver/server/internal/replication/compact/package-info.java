/**
 * Automatic compaction.
 * <p>
 * Start reading at {@code AutoCompactor}, {@code EarlyCompactor} and
 * {@code RevisionTimes}.
 * <p>
 * The store knows how much of its size is history ({@code HistorySize}). In an
 * application, each member compacts when the history fills the member's quota or heap
 * ({@code EarlyCompactor}), and then defragments and disarms its alarm
 * ({@code SpaceRecovery}). Compacting and disarming use ordinary log entries.
 * <p>
 * {@code RevisionTimes} records when revisions were applied. It uses a separate file, so
 * that the store's hash is not affected.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.compact;

import org.jspecify.annotations.NullMarked;
