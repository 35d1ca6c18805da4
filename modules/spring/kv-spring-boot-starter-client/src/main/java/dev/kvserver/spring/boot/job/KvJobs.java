package dev.kvserver.spring.boot.job;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lists, runs and pauses the application's jobs, which are the methods with both
 * {@code @Scheduled} and {@code @KvLeaderOnly}. It works in any instance, including one
 * that has not scheduled the job. A job is named after its bean and its method, as in
 * {@code invoices.send}, unless its annotation gives it a name.
 * <p>
 * The bean covers the role {@code spring.application.name}, and each role for which this
 * instance is a candidate. Use {@link #ofRole} for any other.
 * <p>
 * Thread-safe. All methods except {@link #ofRole} block until the store has responded,
 * and throw a {@code KvException} if it is unavailable or rejects the request.
 */
public interface KvJobs {

	/**
	 * Returns the jobs that a running instance has scheduled, and those that are paused.
	 * @return the jobs, ordered by role and name; empty if there are none
	 */
	List<KvJob> list();

	/**
	 * Requests a turn of a job, even if the job is paused. The turn begins at once, or
	 * after the one that is running. Requests that wait together share a turn. A rate or
	 * a delay then counts from this turn.
	 * <p>
	 * The request is stored when this method returns, and cancelling the future does not
	 * withdraw it. The turn needs a thread of Spring's scheduler, so a scheduled method
	 * should not wait for the future.
	 * @param name the name of the job
	 * @return completes on one of the client's listener threads with {@code SUCCEEDED},
	 * {@code FAILED} or {@code UNFINISHED}. Fails with an {@link IllegalStateException}
	 * if the outcome cannot be learned, for example because this application closes, or
	 * the last instance with the job has stopped. The turn may then still run.
	 * @throws IllegalArgumentException if no running instance has scheduled the job, or
	 * several roles have a job with this name
	 */
	CompletableFuture<KvJobOutcome> run(String name);

	/**
	 * Suspends the schedule of a job in all instances, until {@link #resume} is called.
	 * The pause survives restarts, and does not affect a running turn. A frequent job
	 * stops a moment after this method has returned. Does nothing if the job is paused.
	 * @param name the name of the job
	 * @throws IllegalArgumentException as for {@link #run}
	 * @throws IllegalStateException if a candidate would ignore the pause, because it has
	 * not listed its jobs in the store
	 */
	void pause(String name);

	/**
	 * Ends the pause of a job, which continues with its next turn. The turns that fell
	 * due during the pause are not caught up. Does nothing if the job is not paused.
	 * @param name the name of the job
	 * @throws IllegalArgumentException if the job is neither paused nor scheduled, or
	 * several roles have a job with this name
	 */
	void resume(String name);

	/**
	 * Returns the jobs of one role, without making this instance a candidate for it.
	 * @param role the role, not empty
	 * @return a view that only covers this role
	 */
	KvJobs ofRole(String role);

}
