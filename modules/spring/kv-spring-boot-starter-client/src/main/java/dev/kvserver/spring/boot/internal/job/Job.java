package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.job.JobSchedule.Cron;
import dev.kvserver.spring.boot.internal.job.JobSchedule.Interval;
import dev.kvserver.spring.boot.internal.job.Omission.Reason;
import dev.kvserver.spring.boot.internal.leader.Turn;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.spring.boot.internal.job.JobRecord.later;
import static java.util.Objects.requireNonNull;

/**
 * Decides when a scheduled method has its turn, from its record in the store and the
 * times that Spring has announced in this instance. Every write of the record is fenced
 * by the runner's claim, and requires that the record has not changed since it was read.
 * Thread-safe.
 */
final class Job {

	/** A record that lies further ahead comes from a wrong clock, and is ignored. */
	private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofHours(1);

	/** A turn that begins this late keeps its time, so that a rate does not drift. */
	private static final Duration MAX_PUNCTUAL_DELAY = Duration.ofSeconds(1);

	private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);

	/** How long a record outlives its job, in addition to the job's period. */
	static final Duration RETENTION = Duration.ofDays(30);

	/** Stands for a revision after which nothing has changed. */
	private static final long ANY_REVISION = Long.MAX_VALUE - 1;

	private static final Log logger = LogFactory.getLog(Job.class);

	private final String name;

	private final JobHost host;

	/** The schedules whose turns are recorded. */
	private final List<JobSchedule> schedules = new CopyOnWriteArrayList<>();

	/** The newest record that this instance has seen. A restore cannot take it back. */
	private final AtomicReference<JobRecord> known = new AtomicReference<>(JobRecord.NONE);

	/** The latest announced turn that this instance has not begun. */
	private final AtomicReference<@Nullable Announced> announced = new AtomicReference<>();

	private final TurnLock lock = new TurnLock();

	private final KnownKeys keys = new KnownKeys();

	/** A frequent job has no key until somebody requests a turn. */
	private volatile boolean hasKey;

	private volatile boolean paused;

	/** When this instance saw the last pause end. */
	private volatile Instant resumed = JobRecord.NEVER;

	/** The time up to which omitted turns have been reported. */
	private Instant reported = JobRecord.NEVER;

	/** A beginning that may have been written, although its write failed. */
	private @Nullable JobRecord unconfirmed;

	private Duration retryDelay = Duration.ZERO;

	Job(String name, JobHost host) {
		this.name = name;
		this.host = host;
	}

	void add(JobSchedule schedule) {
		this.schedules.add(schedule);
	}

	/** Keeps a turn of that schedule which the scheduler has not got round to. */
	void remove(JobSchedule schedule) {
		Instant due = latestTurn(schedule);
		if (this.schedules.remove(schedule) && due != null) {
			announce(due);
		}
	}

	/** Notes that the time of a cron turn has come. */
	void announce(Instant time) {
		announce(new Announced(time, false));
	}

	/**
	 * Announces a turn that belongs to this instance, so that no other can have run it.
	 */
	void announceOwn(Instant time) {
		announce(new Announced(time, true));
	}

	private void announce(Announced turn) {
		this.announced.updateAndGet((old) -> (old == null || turn.time().isAfter(old.time())) ? turn : old);
	}

	/**
	 * Returns the latest cron turn that is due and has not begun in any instance, as far
	 * as this one knows. It need not have been announced, since the scheduler may be
	 * busy.
	 */
	@Nullable Instant dueCronTurn() {
		Announced waiting = this.announced.get();
		Instant latest = record().latest();
		return Stream
			.concat(Stream.ofNullable((waiting != null && !waiting.own()) ? waiting.time() : null),
					this.schedules.stream().flatMap((schedule) -> Stream.ofNullable(latestTurn(schedule))))
			.filter((turn) -> !this.paused && turn.isAfter(latest) && !turn.isBefore(this.resumed))
			.max(Comparator.naturalOrder())
			.orElse(null);
	}

	/** Returns the latest due turn of a cron schedule that the record does not cover. */
	private @Nullable Instant latestTurn(JobSchedule schedule) {
		JobRecord record = record();
		Instant after = later(later(record.latest(), record.keptSince()), later(schedule.start(), this.resumed));
		return (schedule instanceof Cron cron) ? cron.latestBetween(after, now()) : null;
	}

	/** Notes when a pause ends, since no runner may have seen its turns. */
	void notePause(boolean current) {
		if (this.paused && !current) {
			this.resumed = now();
		}
		this.paused = current;
	}

	JobRecord record() {
		return requireNonNull(this.known.get());
	}

	boolean isRecorded() {
		return !this.schedules.isEmpty();
	}

	/** Whether a turn runs in this instance. */
	boolean isRunning() {
		return this.lock.hasAnyTurn();
	}

	/** Whether a recorded turn was found to be due, and has not begun. */
	boolean isWaiting() {
		return this.lock.isReserved();
	}

	/** Returns for how long the earliest turn that has not begun has been due. */
	Duration overdue() {
		JobRecord record = record();
		Instant after = later(later(record.latest(), record.keptSince()), this.resumed);
		Instant now = now();
		Instant earliest = this.schedules.stream()
			.flatMap((schedule) -> Stream.ofNullable(schedule.first(record, later(after, schedule.start()))))
			.reduce(now, (one, other) -> one.isBefore(other) ? one : other);
		return Duration.between(earliest, now);
	}

	/** Notes a value of the job's key, and returns the newest known record. */
	JobRecord remember(String value) {
		if (!value.isEmpty()) {
			this.hasKey = true;
		}
		return remember(JobRecord.parse(value));
	}

	/** Notes a change of the record's key that the watch has reported. */
	@SuppressWarnings("FutureReturnValueIgnored") // the instances still remember the
													// record
	void recordChanged(String value, long revision) {
		this.keys.recordChanged(revision);
		JobRecord record = remember(value);
		KvOwnership claim = JobRecord.isRequest(value) ? this.host.claim() : null;
		if (claim != null && !record.equals(JobRecord.NONE)) {
			this.host.writeCopy(claim, record, revision);
		}
	}

	/** Notes that the watch has reported a change of the pause, the note or the copy. */
	void otherKeyChanged(long revision) {
		this.keys.otherKeyChanged(revision);
	}

	private JobRecord remember(@Nullable JobRecord seen) {
		Instant limit = now().plus(MAX_CLOCK_DIFFERENCE);
		return this.known.updateAndGet((old) -> {
			JobRecord valid = old.reachesBeyond(limit) ? JobRecord.NONE : old;
			return (seen == null || seen.reachesBeyond(limit) || seen.isOlderThan(valid)) ? valid : seen;
		});
	}

	/**
	 * In the runner, brings the record up to date, and reserves the turn that is due. If
	 * none is, asks to be woken for the next one. Blocks.
	 * @return whether a turn can begin
	 */
	synchronized boolean prepareTurn() {
		try {
			return this.lock.reserve(reconcile(Demand.IF_DUE) != null);
		}
		catch (RuntimeException ex) {
			retry(ex);
			return false;
		}
	}

	/** Records and returns a turn, unless none is due or can begin. Blocks. */
	synchronized @Nullable Turn begin(Demand demand) {
		try {
			Due due = reconcile(demand);
			return this.lock.reserve(due != null) ? begin(requireNonNull(due)) : null;
		}
		catch (RuntimeException ex) {
			retry(ex);
			return null;
		}
	}

	private @Nullable Turn begin(Due due) {
		Turn turn = null;
		this.lock.enterRecorded();
		try {
			// From now on, the job stays in this instance's list. It may just have left.
			if (this.host.claim() == null) {
				return null;
			}
			reportOmissions(due.record(), due.time());
			JobRecord begun = due.record().begin(due.time(), this.host.identity());
			this.unconfirmed = begun;
			JobKeys written = write(due.claim(), due.stored(), begun).join();
			this.unconfirmed = null;
			this.retryDelay = Duration.ZERO;
			this.announced.updateAndGet((old) -> (old != null && old.time().isAfter(due.time())) ? old : null);
			remember(begun);
			turn = (outcome) -> end(due.claim(), written, begun, outcome);
			return turn;
		}
		finally {
			if (turn == null) {
				this.lock.leaveRecorded();
			}
		}
	}

	/** What is not written here is written, or reported, by the next check. */
	private CompletableFuture<?> end(KvOwnership claim, JobKeys stored, JobRecord begun, KvJobOutcome outcome) {
		CompletableFuture<?> written = CompletableFuture.completedFuture(null);
		if (outcome != KvJobOutcome.UNFINISHED) {
			JobRecord ended = begun.end(outcome, now());
			remember(ended);
			written = written.thenCompose((_) -> writeEnd(claim, stored, ended));
		}
		return written.handle((_, _) -> {
			this.lock.leaveRecorded();
			this.host.wakeAt(now());
			return null;
		});
	}

	/** A request may have taken the record's place, and has to stay for its own turn. */
	private CompletableFuture<JobKeys> writeEnd(KvOwnership claim, JobKeys stored, JobRecord ended) {
		return write(claim, stored, ended).exceptionallyCompose((failure) -> isConflict(failure)
				? this.host.writeCopy(claim, ended, ANY_REVISION).thenApply((_) -> stored)
				: CompletableFuture.failedFuture(failure));
	}

	/** Begins a turn of a frequent schedule, unless a recorded one runs or waits. */
	@Nullable Turn beginUnrecorded() {
		return !this.lock.enterUnrecorded() ? null : (outcome) -> {
			if (this.lock.leaveUnrecorded()) {
				this.host.wakeAt(now());
			}
			return Turn.UNRECORDED.end(outcome);
		};
	}

	/**
	 * Brings the keys in line with what this instance knows, and returns the due turn.
	 */
	private @Nullable Due reconcile(Demand demand) {
		KvOwnership claim = this.host.claim();
		if (claim == null || this.lock.hasRecordedTurn() || !(isRecorded() || this.hasKey)) {
			return null;
		}
		JobKeys stored = currentKeys(claim);
		remember(stored.replaced());
		remember(stored.formerValue());
		JobRecord last = remember(stored.value());
		JobRecord record = last.keptBy(claim.token(), now()).withFrequent(!isRecorded());
		if (last.equals(this.unconfirmed)) {
			return new Due(claim, stored, record, last.turn());
		}
		if (last.outcome() == KvJobOutcome.RUNNING) {
			record = record.end(KvJobOutcome.UNFINISHED, now());
		}
		Instant noted = stored.notedTurn();
		if (noted != null && isLatestTurn(noted)) {
			announce(noted);
		}
		Scheduled scheduled = scheduledTurn(record);
		if (scheduled != null && (stored.paused() || scheduled.due().isBefore(this.resumed))) {
			this.host.report(new Omission(Reason.PAUSED, record.latest(), scheduled.time(), 0));
			record = record.skip(scheduled.time());
			scheduled = null;
		}
		if (!stored.isRequest() && !record.format().equals(stored.value())) {
			stored = write(claim, stored, record).join();
		}
		remember(record);
		if (!stored.note().isEmpty() && (scheduled == null || !scheduled.time().equals(noted))) {
			this.host.dropNote(stored.note());
		}
		if (last.outcome() == KvJobOutcome.RUNNING) {
			logger.warn("The job %s did not finish its turn of %s in the instance %s. The turn is %s".formatted(
					Text.quote(this.name), last.turn(), Text.quote(last.instance()),
					this.host.isRepeatable() ? "repeated" : "not repeated, since the job is not declared repeatable"));
		}
		Instant time = (scheduled != null) ? scheduled.time() : extraTurn(record, stored, demand);
		if (time == null) {
			this.retryDelay = Duration.ZERO;
			return null;
		}
		return new Due(claim, stored, record, time);
	}

	private JobKeys currentKeys(KvOwnership claim) {
		JobKeys current = this.paused ? null : this.keys.current(claim.token());
		if (current == null) {
			current = this.host.read();
			notePause(current.paused());
			this.keys.wereRead(claim.token(), current);
		}
		return current;
	}

	/** Whether no cron turn has fallen due after the given one. */
	private boolean isLatestTurn(Instant turn) {
		Instant now = now();
		return turn.isBefore(now.plus(MAX_CLOCK_DIFFERENCE)) && this.schedules.stream()
			.noneMatch((schedule) -> schedule instanceof Cron cron && cron.hasTurnBetween(turn, now));
	}

	/** Returns the turn that one of the schedules has made due. */
	private @Nullable Scheduled scheduledTurn(JobRecord record) {
		Announced waiting = this.announced.get();
		if (waiting != null && waiting.time().isAfter(record.latest())) {
			if (waiting.own() || !waiting.time().isBefore(record.keptSince())) {
				return new Scheduled(waiting.time(), waiting.time());
			}
			this.announced.compareAndSet(waiting, null);
			this.host.report(new Omission(Reason.NOT_KEPT, record.latest(), waiting.time(), 0));
		}
		Instant now = now();
		Instant due = nextOfIntervals(record);
		return (due == null || due.isAfter(now)) ? null
				: new Scheduled(due, due.plus(MAX_PUNCTUAL_DELAY).isBefore(now) ? now : due);
	}

	/** Returns the time of a requested or repeated turn, or waits for the next turn. */
	private @Nullable Instant extraTurn(JobRecord record, JobKeys stored, Demand demand) {
		Instant now = now();
		boolean repeat = this.host.isRepeatable() && record.outcome() == KvJobOutcome.UNFINISHED && !stored.paused();
		Instant next = repeat ? ready() : nextOfIntervals(record);
		if (demand == Demand.AGAIN || stored.isRequest() || (repeat && !now.isBefore(next))) {
			return now.isAfter(record.turn()) ? now : record.turn().plusMillis(1);
		}
		if (next != null) {
			this.host.wakeAt(next);
		}
		return null;
	}

	private Instant ready() {
		return this.schedules.stream().map(JobSchedule::ready).min(Comparator.naturalOrder()).orElse(JobRecord.NEVER);
	}

	private @Nullable Instant nextOfIntervals(JobRecord record) {
		return intervals().map((interval) -> interval.due(record)).min(Comparator.naturalOrder()).orElse(null);
	}

	private Stream<Interval> intervals() {
		return this.schedules.stream().filter(Interval.class::isInstance).map(Interval.class::cast);
	}

	/**
	 * Reports the turns between the recorded one and the one that begins. Whatever has
	 * kept them from running, and in whichever instance, they show as this gap.
	 */
	private void reportOmissions(JobRecord record, Instant time) {
		Instant after = later(later(record.latest(), record.keptSince()), this.reported);
		for (JobSchedule schedule : this.schedules) {
			Instant active = later(schedule.start(), this.resumed);
			Instant first = schedule.first(record, after);
			if (first != null && !first.isAfter(active) && schedule.countSuperseded(first, time) > 0) {
				this.host.report(new Omission(Reason.NOT_SCHEDULED, first, active, 0));
				first = schedule.first(record, active);
			}
			long count = (first != null) ? schedule.countSuperseded(first, time) : 0;
			if (first != null && count > 0) {
				this.host.report(new Omission(Reason.SUPERSEDED, first, time, count));
			}
		}
		// If the write fails, the turn itself may still be superseded.
		this.reported = time.minusMillis(1);
	}

	private CompletableFuture<JobKeys> write(KvOwnership claim, JobKeys expected, JobRecord record) {
		Duration period = intervals().map(Interval::period).max(Comparator.naturalOrder()).orElse(Duration.ZERO);
		// If the write fails, it is unknown what the keys hold.
		this.keys.forget();
		return this.host.write(claim, expected, record, RETENTION.plus(period)).thenApply((written) -> {
			this.keys.wereWritten(written);
			return written;
		});
	}

	private static boolean isConflict(Throwable failure) {
		return Futures.cause(failure) instanceof ConcurrentModificationException;
	}

	private void retry(RuntimeException failure) {
		this.lock.cancelReservation();
		Duration longer = this.retryDelay.multipliedBy(2).plusSeconds(1);
		this.retryDelay = (longer.compareTo(MAX_RETRY_DELAY) < 0) ? longer : MAX_RETRY_DELAY;
		if (this.host.claim() == null) {
			return;
		}
		// A request or a pause can arrive at any time, and leads to another check.
		if (!isConflict(failure)) {
			logger.warn("The job " + Text.quote(this.name) + " waits, since its record cannot be updated", failure);
		}
		this.host.wakeAt(now().plus(this.retryDelay));
	}

	private Instant now() {
		return this.host.now().truncatedTo(ChronoUnit.MILLIS);
	}

	/** Why a turn should begin. */
	enum Demand {

		/** A schedule or a request may have made it due. */
		IF_DUE,

		/** The method is called again within one attempt, whatever the schedule says. */
		AGAIN

	}

	private record Announced(Instant time, boolean own) {
	}

	/** A turn that fell due at one time, and is recorded under another if it is late. */
	private record Scheduled(Instant due, Instant time) {
	}

	private record Due(KvOwnership claim, JobKeys stored, JobRecord record, Instant time) {
	}

}
