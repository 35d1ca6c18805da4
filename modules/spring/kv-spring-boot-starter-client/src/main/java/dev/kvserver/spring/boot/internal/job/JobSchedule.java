package dev.kvserver.spring.boot.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

import dev.kvserver.spring.boot.job.KvJobOutcome;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

import static dev.kvserver.spring.boot.internal.job.JobRecord.later;

/** One {@code @Scheduled} annotation of a job, as this instance has scheduled it. */
sealed interface JobSchedule {

	/** Returns when the schedule began in this instance. */
	Instant start();

	/** Returns the time before which this instance repeats no unfinished turn. */
	Instant ready();

	/** Returns the first turn that follows a record and a time, if there is one. */
	@Nullable Instant first(JobRecord record, Instant after);

	/** Counts the turns, from the given one on, that a turn at a later time replaces. */
	long countSuperseded(Instant first, Instant time);

	/**
	 * A cron expression.
	 *
	 * @param zone the zone of the scheduler's clock, for a trigger that has none
	 */
	record Cron(Trigger trigger, ZoneId zone, Instant start) implements JobSchedule {

		/** The number of turns from which the period is averaged. */
		private static final int SAMPLED_TURNS = 60;

		/** Limits the work after a jump of the clock. */
		private static final int MAX_COUNTED_TURNS = 100_000;

		private static final Duration STEP = Duration.ofMinutes(15);

		private static final int MAX_STEPS = 12;

		@Override
		public Instant ready() {
			return JobRecord.NEVER;
		}

		@Override
		public @Nullable Instant first(JobRecord record, Instant after) {
			return next(after);
		}

		@Override
		public long countSuperseded(Instant first, Instant time) {
			long count = 0;
			for (Instant turn = first; turn != null && turn.isBefore(time); turn = next(turn)) {
				if (++count == MAX_COUNTED_TURNS) {
					break;
				}
			}
			return count;
		}

		/** Returns a turn or, if it is late, the latest one that is due. */
		Instant latest(Instant turn, Instant now) {
			Instant latest = turn;
			for (Instant next = next(turn); next != null && !next.isAfter(now); next = next(next)) {
				latest = next;
			}
			return latest;
		}

		/** Whether a turn lies after one time, and no later than another. */
		boolean hasTurnBetween(Instant after, Instant last) {
			Instant first = next(after);
			return first != null && !first.isAfter(last);
		}

		/** Returns the latest turn after one time that is no later than another. */
		@Nullable Instant latestBetween(Instant after, Instant last) {
			return hasTurnBetween(after, last) ? latest(after, last) : null;
		}

		/** Begins at a fixed time, so that all instances get the same result. */
		@Nullable Duration period() {
			Cron universal = new Cron(this.trigger, ZoneOffset.UTC, this.start);
			Instant first = universal.next(Instant.EPOCH);
			Instant last = first;
			for (int turn = 0; turn < SAMPLED_TURNS && last != null; turn++) {
				last = universal.next(last);
			}
			return (first != null && last != null) ? Duration.between(first, last).dividedBy(SAMPLED_TURNS) : null;
		}

		/**
		 * Where summer time is half an hour, Spring's expression may not advance at its
		 * end. The search then goes on from a later time.
		 */
		@Nullable Instant next(Instant after) {
			for (int step = 0; step < MAX_STEPS; step++) {
				Clock clock = Clock.fixed(after.plus(STEP.multipliedBy(step)), this.zone);
				Instant next = this.trigger.nextExecution(new SimpleTriggerContext(clock));
				if (next == null || next.isAfter(after)) {
					return next;
				}
			}
			return null;
		}

	}

	/**
	 * A rate or a delay.
	 *
	 * @param kind from where the period counts
	 * @param initialDelay counts from the creation of the record
	 */
	record Interval(Duration period, Kind kind, Duration initialDelay, Instant start) implements JobSchedule {

		/** Frequent deployments must not keep a job with a long delay from running. */
		private static final Duration MAX_WARM_UP = Duration.ofMinutes(10);

		@Override
		public Instant ready() {
			Duration warmUp = (this.initialDelay.compareTo(MAX_WARM_UP) < 0) ? this.initialDelay : MAX_WARM_UP;
			return warmUp.isPositive() ? this.start.plus(warmUp) : JobRecord.NEVER;
		}

		@Override
		public @Nullable Instant first(JobRecord record, Instant after) {
			return (this.kind == Kind.DELAY && record.outcome() == KvJobOutcome.RUNNING) ? null
					: later(due(record), after);
		}

		@Override
		public long countSuperseded(Instant first, Instant time) {
			return (this.kind == Kind.DELAY) ? 0 : Math.max(0, Duration.between(first, time).dividedBy(this.period));
		}

		/** Returns when the turn that follows a record is due. */
		Instant due(JobRecord record) {
			Instant last = (this.kind == Kind.DELAY) ? later(record.latest(), record.ended()) : record.latest();
			if (!last.equals(JobRecord.NEVER)) {
				return later(last.plus(this.period), ready());
			}
			return this.initialDelay.isPositive() ? later(record.keptSince().plus(this.initialDelay), ready())
					: ready();
		}

		enum Kind {

			/** The period counts from the beginning of a turn. */
			RATE,

			/** The period counts from the end of a turn. */
			DELAY

		}

	}

	/** A single turn after the start of this instance. */
	record Once(Instant start) implements JobSchedule {

		@Override
		public Instant ready() {
			return this.start;
		}

		@Override
		public @Nullable Instant first(JobRecord record, Instant after) {
			return null;
		}

		@Override
		public long countSuperseded(Instant first, Instant time) {
			return 0;
		}

	}

}
