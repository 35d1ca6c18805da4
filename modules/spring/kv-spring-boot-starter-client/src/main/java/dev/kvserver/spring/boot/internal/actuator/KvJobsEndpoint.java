package dev.kvserver.spring.boot.internal.actuator;

import dev.kvserver.spring.boot.job.KvJobs;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * The endpoint {@code kvjobs}, which runs, pauses and resumes jobs. Like Spring Boot's
 * {@code shutdown}, it is off unless the application grants access.
 */
@Endpoint(id = "kvjobs", defaultAccess = Access.NONE)
public final class KvJobsEndpoint {

	private final KvJobs jobs;

	public KvJobsEndpoint(KvJobs jobs) {
		this.jobs = jobs;
	}

	/**
	 * Controls a job. The response to {@code run} does not wait for the turn.
	 * @param name the name of the job
	 * @param action {@code run}, {@code pause} or {@code resume}
	 * @param role the job's role, or {@code null} for the roles of {@link KvJobs}
	 */
	@WriteOperation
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

}
