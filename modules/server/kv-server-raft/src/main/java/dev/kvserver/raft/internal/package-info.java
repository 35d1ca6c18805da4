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
 * SOFAJRaft only does so with the next entries or heartbeat.
 * <p>
 * A linearizable read requests the commit index from the leader. One request serves all
 * reads that have arrived before it was sent ({@code ReadIndexBatcher}).
 * <p>
 * Raft relies on disks that never forget. {@code FirstStart} keeps a member that may have
 * lost its log from voting, and {@code MemberFiles} compares all parts of the directory
 * with the {@code ProgressFiles} at the start. A member stops if it was removed, or if
 * another process has its identity ({@code IdentityCheck}).
 * <p>
 * Two clusters that were formed with the same options have the same ids, indexes and
 * terms. Each request of Raft therefore names its history: the hash of the restored data,
 * if any, and a random number of the first leader. A member takes the history of each
 * leader until an entry is committed, and rejects all others afterwards
 * ({@code HistoryGuard}). Restored data counts as entry 1 of the log
 * ({@code RestoredMembers}).
 * <p>
 * {@code VoterPlan} orders the changes of members, and {@code Voters} holds a proposal
 * about a member back until Raft is ready for it. A listed member that does not vote is a
 * learner in Raft. A leader that is to be removed first hands over.
 * <p>
 * The threads that write the log and the vote and that apply entries show how long their
 * current work takes ({@code StallDetector}). The health checks read that. A stalled
 * member asks the others, and gives way if a majority of them works well
 * ({@code StallCheck}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal;

import org.jspecify.annotations.NullMarked;
