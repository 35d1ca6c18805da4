package dev.kvserver.spring.boot.leader;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;

/**
 * The leadership of this instance of the application. The instance is a candidate for the
 * roles of {@link KvLeaderOnly}, and for each role that was passed to
 * {@link #leadership}. Thread-safe.
 * <p>
 * The instance becomes a candidate after most other beans have started. When the
 * application is closed, it hands over the leadership before any other bean stops, so
 * that the leader's work can still use all beans.
 */
public interface KvLeadership {

	/**
	 * Returns the leadership of a role, and makes this instance a candidate for it. Must
	 * be called before each piece of work that requires the leadership. Does not wait for
	 * the election.
	 * <p>
	 * On the thread that runs the turn of a job, the result is the right to run that job,
	 * even if this instance is not the leader. Its token increases from one runner of the
	 * job to the next.
	 * @param role the role, not empty
	 * @return the leadership, or {@code null} if this instance is not the leader, or may
	 * not be the leader anymore
	 */
	@Nullable KvOwnership leadership(String role);

	/**
	 * Returns the name of this instance that other instances see.
	 * @return the value of {@code kv.leader.identity}, or its default
	 */
	String identity();

	/**
	 * Returns the last known leader of a role.
	 * @param role the role, not empty
	 * @return the identity of the leader, see {@code kv.leader.identity}, or {@code null}
	 * if there is none, or if this instance is not a candidate
	 */
	@Nullable String leader(String role);

	/**
	 * Returns the last known candidates for a role.
	 * @param role the role, not empty
	 * @return their identities, beginning with the leader; empty if this instance is not
	 * a candidate
	 */
	List<String> candidates(String role);

	/**
	 * Hands over the leadership of a role after the work that depends on it has ended.
	 * This instance then becomes the last candidate. Does nothing if it is not the
	 * leader.
	 * @param role the role, not empty
	 * @return completes when the next candidate can become the leader, or when the
	 * hand-over timeout has passed although a method still delays that
	 */
	CompletableFuture<Void> stepDown(String role);

	/**
	 * Hands over the leadership, like {@link #stepDown}, after the leader's work has
	 * failed. This instance becomes a candidate again after a delay, which grows up to
	 * {@code kv.leader.time-to-live} while the work keeps failing. Does not block.
	 * @param role the role, not empty
	 * @param failed the leadership of that role; nothing happens if it has already ended
	 */
	void stepDownAfterFailure(String role, KvOwnership failed);

	/**
	 * Returns the roles for which this instance is a candidate.
	 * @return the roles, a copy
	 */
	Set<String> roles();

}
