package dev.kvserver.spring.boot.internal.job;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** The jobs of a context and of its children. Thread-safe. */
public final class JobRegistry extends PhasedLifecycle implements SmartInitializingSingleton, DisposableBean {

	/** Stops after the hand-over of the leadership, during which turns can fall due. */
	private static final int PHASE = DEFAULT_PHASE - 101;

	private final ObjectProvider<LeadershipLifecycle> leadership;

	private final Map<String, RoleJobs> roles = new ConcurrentSkipListMap<>();

	private volatile Runnable onChange = () -> {
	};

	public JobRegistry(ObjectProvider<LeadershipLifecycle> leadership) {
		super(PHASE);
		this.leadership = leadership;
	}

	/** Follows roles without jobs too, since other instances may wait for their lists. */
	@Override
	public void afterSingletonsInstantiated() {
		this.leadership.ifAvailable((known) -> known.follow((role) -> role(role.name()).follow(role)));
	}

	/** Returns the jobs that this instance has scheduled, by role and name. */
	public List<JobState> jobs() {
		return this.roles.values()
			.stream()
			.flatMap((role) -> role.runners().values().stream())
			.filter(JobRunner::isDeclared)
			.map(JobState.class::cast)
			.toList();
	}

	/** Returns the names of the jobs of a role that this instance has scheduled. */
	Set<String> names(String role) {
		return runners(role).entrySet()
			.stream()
			.filter((each) -> each.getValue().isDeclared())
			.map(Map.Entry::getKey)
			.collect(Collectors.toSet());
	}

	/** Returns the record of a job, as far as this instance knows it. */
	JobRecord record(String role, String job) {
		JobRunner runner = runners(role).get(job);
		return (runner != null) ? runner.job().record() : JobRecord.NONE;
	}

	private Map<String, JobRunner> runners(String role) {
		RoleJobs known = this.roles.get(role);
		return (known != null) ? known.runners() : Map.of();
	}

	/** Sets the action that runs whenever {@link #jobs()} may have changed. */
	public void onChange(Runnable action) {
		this.onChange = action;
	}

	/** Adds a task to a job. Creates no bean, since it is called while one is created. */
	JobTask declare(JobMethod method) {
		JobRunner runner = role(method.role()).runner(method.name());
		JobTask task = new JobTask(this, runner, method);
		runner.add(task);
		return task;
	}

	/**
	 * Makes this instance a candidate, which it may not be yet for a lazy bean's role.
	 */
	void started(JobMethod method) {
		this.leadership.getObject().role(method.role());
		role(method.role()).update();
		changed();
	}

	void changed() {
		this.onChange.run();
	}

	LeadershipLifecycle.Settings settings() {
		return this.leadership.getObject().settings();
	}

	private RoleJobs role(String name) {
		return this.roles.computeIfAbsent(name, RoleJobs::new);
	}

	@Override
	public void start() {
		setRunning(true);
	}

	@Override
	public void stop() {
		setRunning(false);
		this.roles.values().forEach(RoleJobs::handOverDueTurns);
	}

	@Override
	public void destroy() {
		this.roles.values().forEach(RoleJobs::close);
	}

}
