/**
 * Automatic compaction.
 * <p>
 * Start reading at {@code AutoCompactor}, {@code EarlyCompactor} and
 * {@code RevisionTimes}.
 * <p>
 * The store knows how much of its size is history ({@code HistorySize}). In an
 * application, each member compacts when that fills its quota or heap
 * ({@code EarlyCompactor}), and then defragments and disarms its alarm
 * ({@code SpaceRecovery}). These are ordinary entries of the log.
 * <p>
 * {@code RevisionTimes} notes when revisions were applied, in a file of its own, so the
 * hash of the store is not affected.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.compact;

import org.jspecify.annotations.NullMarked;
