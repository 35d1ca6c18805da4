package dev.kvserver.spring.boot.internal.actuator;

import java.time.Instant;
import java.util.List;
import java.util.Locale;

import dev.kvserver.spring.boot.job.KvJob;
import dev.kvserver.spring.boot.job.KvJobs;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * The endpoint {@code kvjobs}, which lists, runs, pauses and resumes jobs. Like Spring
 * Boot's {@code shutdown}, it is off unless the application grants access.
 */
@Endpoint(id = "kvjobs", defaultAccess = Access.NONE)
public final class KvJobsEndpoint {

	/**
	 * The media types of {@link #control}. Its web extension only replaces it if both
	 * declare the same.
	 */
	static final String V3_JSON = "application/vnd.spring-boot.actuator.v3+json";

	static final String V2_JSON = "application/vnd.spring-boot.actuator.v2+json";

	static final String JSON = "application/json";

	private final KvJobs jobs;

	public KvJobsEndpoint(KvJobs jobs) {
		this.jobs = jobs;
	}

	/**
	 * Lists the jobs of all instances.
	 * @param role the role of the jobs, or {@code null} for the roles of {@link KvJobs}
	 */
	@ReadOperation
	public JobsDescriptor jobs(@Nullable String role) {
		KvJobs selected = (role != null && !role.isEmpty()) ? this.jobs.ofRole(role) : this.jobs;
		return new JobsDescriptor(selected.list().stream().map(JobDescriptor::of).toList());
	}

	/**
	 * Controls a job. The response to {@code run} does not wait for the turn.
	 * @param name the name of the job
	 * @param action {@code run}, {@code pause} or {@code resume}
	 * @param role the job's role, or {@code null} for the roles of {@link KvJobs}
	 */
	@WriteOperation(produces = { V3_JSON, V2_JSON, JSON })
	public void control(@Selector String name, String action, @Nullable String role) {
		try {
			KvJobs selected = (role != null) ? this.jobs.ofRole(role) : this.jobs;
			switch (action) {
				case "run" -> selected.run(name).cancel(false);
				case "pause" -> selected.pause(name);
				case "resume" -> selected.resume(name);
				default -> throw new IllegalArgumentException("The action must be run, pause or resume");
			}
		}
		catch (IllegalArgumentException | IllegalStateException ex) {
			String reason = String.valueOf(ex.getMessage());
			throw new InvalidEndpointRequestException(reason, reason, ex);
		}
	}

	/**
	 * The list of jobs.
	 *
	 * @param jobs the jobs, ordered by role and name
	 */
	public record JobsDescriptor(List<JobDescriptor> jobs) implements OperationResponseBody {

	}

	/** A {@link KvJob}, whose outcome is spelled as in the endpoint {@code kv}. */
	public record JobDescriptor(String role, String name, boolean paused, @Nullable String runner,
			@Nullable Instant lastTurn, String outcome, @Nullable Instant lastSuccess) {

		static JobDescriptor of(KvJob job) {
			return new JobDescriptor(job.role(), job.name(), job.paused(), job.runner(), job.lastTurn(),
					job.outcome().name().toLowerCase(Locale.ROOT), job.lastSuccess());
		}

	}

}
