/**
 * The log of the cluster on this member's disk.
 * <p>
 * The log of the cluster uses the same file format as a single server's log ({@code
 * SegmentLog}), and damage is treated in the same way. The files are never changed in
 * place: if SOFAJRaft truncates the end of its log, another record is appended ({@code
 * RaftLog}). The vote is in a file of its own ({@code VoteFile}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.log;

import org.jspecify.annotations.NullMarked;
