package dev.kvserver.spring.boot.job;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The state of a job at the time when it was {@linkplain KvJobs#list() listed}.
 * Immutable. Of a frequent job, only the turns that were requested are recorded.
 */
public interface KvJob {

	/**
	 * Returns the role whose candidates run the job.
	 * @return the role, not empty
	 */
	String role();

	/**
	 * Returns the name of the job.
	 * @return the name that its annotation gives it, or else the names of its bean and
	 * its method, as in {@code invoices.send}
	 */
	String name();

	/**
	 * Returns whether the job's schedule is suspended.
	 * @return {@code true} between {@link KvJobs#pause} and {@link KvJobs#resume}
	 */
	boolean paused();

	/**
	 * Returns the instance that runs the job's turns.
	 * @return its {@code kv.leader.identity}, or {@code null} if no candidate has the job
	 */
	@Nullable String runner();

	/**
	 * Returns the time of the last recorded turn.
	 * @return the time, or {@code null} if there is none
	 */
	@Nullable Instant lastTurn();

	/**
	 * Returns the state of the last recorded turn.
	 * @return the state, {@link KvJobOutcome#NONE} if there is no such turn
	 */
	KvJobOutcome outcome();

	/**
	 * Returns when the last successful turn ended.
	 * @return the time, or {@code null} if none is recorded
	 */
	@Nullable Instant lastSuccess();

}
