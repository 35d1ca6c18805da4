package dev.kvserver.spring.boot.internal.actuator;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToDoubleFunction;

import dev.kvserver.spring.boot.internal.job.JobRegistry;
import dev.kvserver.spring.boot.internal.job.JobReport;
import dev.kvserver.spring.boot.internal.job.JobState;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;

/** Meters for the jobs that this instance has scheduled, which can change at any time. */
public final class JobMeters implements MeterBinder {

	private final ObjectProvider<JobRegistry> jobs;

	private final List<Bound> bound = new CopyOnWriteArrayList<>();

	public JobMeters(ObjectProvider<JobRegistry> jobs) {
		this.jobs = jobs;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		this.bound.add(new Bound(registry, new HashSet<>(),
				MultiGauge.builder("kv.job.last.success")
					.description("When the last successful turn of a job ended, since the epoch")
					.baseUnit("seconds")
					.register(registry),
				MultiGauge.builder("kv.job.last.unfinished")
					.description("When a turn of a job was last found to be unfinished, since the epoch")
					.baseUnit("seconds")
					.register(registry),
				MultiGauge.builder("kv.job.overdue")
					.description("Time for which a turn of a job has been due without beginning")
					.baseUnit("seconds")
					.register(registry),
				MultiGauge.builder("kv.job.paused").description("Whether a job is paused").register(registry)));
		this.jobs.ifAvailable((known) -> {
			known.onChange(() -> update(known));
			update(known);
		});
	}

	private synchronized void update(JobRegistry known) {
		List<JobState> all = known.jobs();
		List<JobState> recorded = all.stream().filter(JobState::isRecorded).toList();
		for (Bound meters : this.bound) {
			meters.successes().register(rows(recorded, (job) -> seconds(job.report().lastSuccess())));
			meters.unfinished().register(rows(recorded, (job) -> seconds(job.report().lastUnfinished())));
			meters.overdue().register(rows(recorded, (job) -> job.overdue().toMillis() / 1000.0));
			meters.paused().register(rows(all, (job) -> job.report().paused() ? 1 : 0));
			all.stream()
				.filter(meters.counted()::add)
				.forEach((job) -> FunctionCounter.builder("kv.job.superseded", job, JobState::supersededTurns)
					.description("Turns of a job that were left out, since a later one was due")
					.tags(tags(job))
					.register(meters.registry()));
		}
	}

	private static List<MultiGauge.Row<?>> rows(List<JobState> jobs, ToDoubleFunction<JobState> value) {
		return jobs.stream().<MultiGauge.Row<?>>map((job) -> MultiGauge.Row.of(tags(job), job, value)).toList();
	}

	/** The tag is not called "job", since Prometheus has a label with that name. */
	private static Tags tags(JobState job) {
		JobReport report = job.report();
		return Tags.of("role", report.role(), "name", report.name());
	}

	private static double seconds(@Nullable Instant time) {
		return (time != null) ? time.toEpochMilli() / 1000.0 : 0;
	}

	/** The meters in one registry, and the jobs that have their counter there. */
	private record Bound(MeterRegistry registry, Set<JobState> counted, MultiGauge successes, MultiGauge unfinished,
			MultiGauge overdue, MultiGauge paused) {
	}

}
