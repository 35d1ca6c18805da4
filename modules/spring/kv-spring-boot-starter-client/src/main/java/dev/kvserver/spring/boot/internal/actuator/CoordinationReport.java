package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration.Service;
import dev.kvserver.spring.boot.internal.job.JobRegistry;
import dev.kvserver.spring.boot.internal.job.JobReport;
import dev.kvserver.spring.boot.internal.job.JobState;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/**
 * Locks, roles, jobs and services of this instance of the application.
 *
 * @param identity name of this instance that other instances see
 * @param roles roles for which this instance is a candidate
 * @param jobs jobs that this instance has scheduled, with their last turn in any instance
 * @param locks locks that this instance holds
 * @param services services that this instance provides
 */
public record CoordinationReport(String identity, List<Role> roles, List<JobReport> jobs, List<Lock> locks,
		List<Service> services) {

	static @Nullable CoordinationReport of(BeanFactory beans) {
		KvLeadership leadership = beans.getBeanProvider(KvLeadership.class).getIfAvailable();
		KvLocks locks = beans.getBeanProvider(KvLocks.class).getIfUnique();
		if (leadership == null || locks == null) {
			return null;
		}
		ApplicationRegistration registration = beans.getBeanProvider(ApplicationRegistration.class).getIfAvailable();
		JobRegistry jobs = beans.getBeanProvider(JobRegistry.class).getIfAvailable();
		return new CoordinationReport(leadership.identity(),
				leadership.roles().stream().sorted().map((role) -> Role.of(leadership, role)).toList(),
				(jobs != null) ? jobs.jobs().stream().map(JobState::report).toList() : List.of(),
				locks.held().stream().map((hold) -> new Lock(hold.name(), hold.token())).toList(),
				(registration != null) ? registration.services() : List.of());
	}

	/**
	 * A role.
	 *
	 * @param name name of the role
	 * @param token token of the leadership, {@code null} if this instance is not the
	 * leader
	 * @param candidates identities of all candidates, beginning with the leader
	 */
	public record Role(String name, @Nullable Long token, List<String> candidates) {

		static Role of(KvLeadership leadership, String name) {
			KvOwnership leading = leadership.leadership(name);
			return new Role(name, (leading != null) ? leading.token() : null, leadership.candidates(name));
		}

	}

	/**
	 * A lock.
	 *
	 * @param name name of the lock
	 * @param token token of the lock
	 */
	public record Lock(String name, long token) {

	}

}
