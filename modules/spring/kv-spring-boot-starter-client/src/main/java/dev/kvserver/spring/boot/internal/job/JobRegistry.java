package dev.kvserver.spring.boot.internal.job;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The jobs of a context and of its children. Thread-safe. */
public final class JobRegistry {

	private final Set<JobRunner> runners = ConcurrentHashMap.newKeySet();

	private volatile Runnable onNewJob = () -> {
	};

	/** Returns a source of current reports for each job, by role and name. */
	public List<Supplier<JobReport>> jobs() {
		return this.runners.stream()
			.filter(JobRunner::isOpen)
			.<Supplier<JobReport>>map((job) -> job::report)
			.sorted(Comparator.comparing(Supplier::get,
					Comparator.comparing(JobReport::role).thenComparing(JobReport::name)))
			.toList();
	}

	/** Sets the action that runs whenever a job was added to {@link #jobs()}. */
	public void onNewJob(Runnable action) {
		this.onNewJob = action;
	}

	void add(JobRunner runner) {
		this.runners.removeIf((each) -> !each.isOpen());
		this.runners.add(runner);
		this.onNewJob.run();
	}

}
