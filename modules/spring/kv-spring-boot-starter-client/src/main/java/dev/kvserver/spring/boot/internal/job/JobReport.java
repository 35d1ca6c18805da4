package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

import static dev.kvserver.spring.boot.internal.job.JobRecord.orNull;

/**
 * The record of a scheduled job, as far as this instance knows it. A time is {@code null}
 * if it has not occurred.
 *
 * @param role the role whose candidates run the job
 * @param name the name of the job
 * @param paused whether the job's schedule is suspended
 * @param turn the time of the last recorded turn
 * @param outcome {@code none}, {@code running}, {@code succeeded}, {@code failed} or
 * {@code unfinished}
 * @param instance the identity of the instance that began the turn, empty without a turn
 * @param lastSuccess when the last successful turn ended
 * @param lastUnfinished when a turn was last found to be unfinished
 */
public record JobReport(String role, String name, boolean paused, @Nullable Instant turn, String outcome,
		String instance, @Nullable Instant lastSuccess, @Nullable Instant lastUnfinished) {

	static JobReport of(String role, String name, boolean paused, JobRecord record) {
		return new JobReport(role, name, paused, orNull(record.turn()), JobRecord.text(record.outcome()),
				record.instance(), orNull(record.lastSuccess()), orNull(record.lastUnfinished()));
	}

}
