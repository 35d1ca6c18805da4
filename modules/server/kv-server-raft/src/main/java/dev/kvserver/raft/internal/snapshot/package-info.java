/**
 * The whole state of a member, for members that are too far behind to catch up from the
 * log.
 * <p>
 * A snapshot of SOFAJRaft only marks the entry up to which the store is durable and the
 * log can be truncated ({@code SnapshotStore}). Files are sent when a member is too far
 * behind. They replace that member's store when its engine is next opened, never while
 * the engine runs. Both members verify all checksums first ({@code ReceivedState}).
 * <p>
 * Entries are sent several times as fast as files, so the leader keeps its log for a
 * member that is away, up to 500,000 entries or 4 files of 64 MB ({@code
 * SnapshotTrigger}). If the leader changes in the meantime, the new one does not know
 * which entries the member has, and does not keep them. After the leader has sent files,
 * it keeps its whole log until that member has caught up, for up to 10 minutes plus five
 * times the duration of the transfer ({@code SnapshotUpload}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.snapshot;

import org.jspecify.annotations.NullMarked;
