/**
 * Connects an engine to Raft: opens the data directory of a member, forms or joins a
 * cluster, and does the periodic work of a member.
 * <p>
 * Start reading at {@code RaftLogProvider}, then {@code MemberStart} and
 * {@code RaftTasks}.
 * <p>
 * An entry that cannot be applied would stop all members. So the leader validates the
 * proposals of other members before it logs them, independently of the state and the
 * options ({@code ProposalChecks}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.raft.internal.member;

import org.jspecify.annotations.NullMarked;
