package dev.kvserver.spring.boot.internal.actuator;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration.Service;
import dev.kvserver.spring.boot.internal.job.JobRegistry;
import dev.kvserver.spring.boot.internal.job.JobReport;
import dev.kvserver.spring.boot.internal.job.JobState;
import dev.kvserver.spring.boot.internal.job.StoredJobs;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/**
 * Locks, roles, jobs and services of this instance of the application.
 *
 * @param identity name of this instance that other instances see
 * @param roles roles for which this instance is a candidate
 * @param jobs jobs of all instances, with their last turn; only those of this instance if
 * the store does not respond
 * @param locks locks that this instance holds
 * @param services services that this instance provides
 */
public record CoordinationReport(String identity, List<Role> roles, List<JobReport> jobs, List<Lock> locks,
		List<Service> services) {

	/** The report is also needed while the store is unavailable. */
	private static final Duration MAX_WAIT_FOR_JOBS = Duration.ofSeconds(2);

	private static final Log logger = LogFactory.getLog(CoordinationReport.class);

	static @Nullable CoordinationReport of(BeanFactory beans) {
		KvLeadership leadership = beans.getBeanProvider(KvLeadership.class).getIfAvailable();
		KvLocks locks = beans.getBeanProvider(KvLocks.class).getIfUnique();
		if (leadership == null || locks == null) {
			return null;
		}
		ApplicationRegistration registration = beans.getBeanProvider(ApplicationRegistration.class).getIfAvailable();
		return new CoordinationReport(leadership.identity(),
				leadership.roles().stream().sorted().map((role) -> Role.of(leadership, role)).toList(), jobs(beans),
				locks.held().stream().map((hold) -> new Lock(hold.name(), hold.token())).toList(),
				(registration != null) ? registration.services() : List.of());
	}

	private static List<JobReport> jobs(BeanFactory beans) {
		Set<JobReport> jobs = new TreeSet<>(Comparator.comparing(JobReport::role).thenComparing(JobReport::name));
		beans.getBeanProvider(JobRegistry.class)
			.ifAvailable((own) -> own.jobs().stream().map(JobState::report).forEach(jobs::add));
		try {
			beans.getBeanProvider(StoredJobs.class)
				.ifAvailable((all) -> jobs
					.addAll(all.reports().orTimeout(MAX_WAIT_FOR_JOBS.toMillis(), TimeUnit.MILLISECONDS).join()));
		}
		catch (RuntimeException ex) {
			logger.debug("The jobs of other instances cannot be read", ex);
		}
		return List.copyOf(jobs);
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
