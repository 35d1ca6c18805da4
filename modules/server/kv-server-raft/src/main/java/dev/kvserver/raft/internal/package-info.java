/**
 * Several members that agree on the order of requests by Raft, with SOFAJRaft.
 * <p>
 * Each entry passes three threads of SOFAJRaft: one appends it on the leader, one writes
 * it to the disk on each member, and one applies it on each member
 * ({@code JRaftStateMachine}). Each of them takes all waiting entries as a batch.
 * <p>
 * A proposal is sent to the leader and completes when its entry is applied on the member
 * that proposed it. It is only sent again if it is certain that the leader did not log
 * it. The leader sends the commit index to the others at once if one of their clients may
 * be waiting for it, and otherwise after a few milliseconds without further entries.
 * SOFAJRaft alone would only send it with the next entries or heartbeat.
 * <p>
 * A linearizable read requests the commit index from the leader. One request serves all
 * reads that have arrived before it was sent ({@code ReadIndexBatcher}).
 * <p>
 * Raft assumes that disks never lose data. {@code FirstStart} keeps a member that may
 * have lost its log from voting, and {@code MemberFiles} compares all parts of the
 * directory with the {@code ProgressFiles} at startup. A member stops if it was removed,
 * or if another process has its identity ({@code IdentityCheck}).
 * <p>
 * Two clusters that were formed with the same options have the same ids, indexes and
 * terms. Each Raft request therefore names its history: the hash of the restored data, if
 * any, and a random number chosen by the first leader. A member adopts the history of
 * each leader until an entry is committed, and rejects all others afterwards ({@code
 * HistoryGuard}). Restored data counts as entry 1 of the log ({@code RestoredMembers}).
 * <p>
 * {@code VoterPlan} orders the changes of members, and {@code Voters} holds back a
 * membership proposal until Raft is ready for it. A listed member that does not vote is a
 * learner in Raft. A leader that is to be removed first transfers its leadership.
 * <p>
 * The threads that write the log and the vote and that apply entries report to the health
 * checks how long their current work has taken ({@code StallDetector}). A stalled member
 * asks the other members, and steps down if a majority is healthy ({@code StallCheck}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal;

import org.jspecify.annotations.NullMarked;
