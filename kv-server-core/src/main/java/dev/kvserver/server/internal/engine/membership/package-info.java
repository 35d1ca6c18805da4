/**
 * The periodic tasks of a member: the leader's tasks, and the additional tasks that the
 * log implementation provides.
 * <p>
 * Start reading at {@code LeaderAgent} and {@code MemberTasks}.
 * <p>
 * Entries that a leader proposes itself, such as the revocation of an expired lease, are
 * only accepted in the term in which they were proposed ({@code LeaderTerm}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.membership;

import org.jspecify.annotations.NullMarked;
