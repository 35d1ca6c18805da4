package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.job.JobRecord.Leaders;
import dev.kvserver.spring.boot.internal.leader.Turn;
import dev.kvserver.spring.boot.internal.leader.Turn.Outcome;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Decides when a scheduled method has its turn, from its record in the store and the
 * times that Spring has announced in this instance. Every write of the record is fenced
 * by the leadership, and requires the revision that was read. Thread-safe.
 */
final class Job {

	/** The value with which an operator asks for a turn. */
	private static final String REQUEST = "run";

	/** Stands for the leader of a turn that belongs to this instance alone. */
	static final long ANY_LEADER = -1;

	/** A record that lies further ahead comes from a wrong clock, and is ignored. */
	private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofHours(1);

	/** A turn that begins this late keeps its time, so that a rate does not drift. */
	private static final Duration MAX_PUNCTUAL_DELAY = Duration.ofSeconds(1);

	/**
	 * Frequent deployments must not keep a job with a long initial delay from running.
	 */
	private static final Duration MAX_WARM_UP = Duration.ofMinutes(10);

	private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);

	/** How long a record outlives its job, in addition to the job's period. */
	private static final Duration RETENTION = Duration.ofDays(30);

	private static final Log logger = LogFactory.getLog(Job.class);

	private final String name;

	private final String identity;

	private final boolean repeatable;

	private final Host host;

	private final List<Interval> intervals = new CopyOnWriteArrayList<>();

	/** The newest record that this instance has seen. A restore cannot take it back. */
	private final AtomicReference<JobRecord> known = new AtomicReference<>(JobRecord.NONE);

	/** The latest announced turn that this instance has not begun. */
	private final AtomicReference<@Nullable Announced> announced = new AtomicReference<>();

	/** When the first of the job's schedules begins in this instance. */
	private Instant ready = Instant.MAX;

	private volatile boolean running;

	/** A beginning that may have been written, although its write failed. */
	private @Nullable JobRecord unconfirmed;

	private Duration retryDelay = Duration.ZERO;

	Job(String name, String identity, boolean repeatable, Host host) {
		this.name = name;
		this.identity = identity;
		this.repeatable = repeatable;
		this.host = host;
	}

	/** Adds a rate, or a delay that counts from the end of a turn. */
	void addInterval(Duration period, boolean fromEnd, Duration initialDelay) {
		Duration warmUp = (initialDelay.compareTo(MAX_WARM_UP) < 0) ? initialDelay : MAX_WARM_UP;
		Instant start = warmUp.isPositive() ? now().plus(warmUp) : JobRecord.NEVER;
		this.intervals.add(new Interval(period, fromEnd, initialDelay, start));
		startAt(start);
	}

	/** Notes when a schedule begins in this instance. No turn is repeated before that. */
	synchronized void startAt(Instant time) {
		if (time.isBefore(this.ready)) {
			this.ready = time;
		}
	}

	/**
	 * Notes that a time has come at which the job should run.
	 * @param leader the token of the current leader, 0 if it is unknown, or
	 * {@link #ANY_LEADER}
	 */
	void announce(Instant time, long leader) {
		this.announced
			.updateAndGet((old) -> (old == null || time.isAfter(old.time())) ? new Announced(time, leader) : old);
	}

	JobRecord record() {
		return requireNonNull(this.known.get());
	}

	/** Notes a value of the job's key, and returns the newest known record. */
	JobRecord remember(String value) {
		return remember(JobRecord.parse(value));
	}

	private JobRecord remember(@Nullable JobRecord seen) {
		Instant limit = now().plus(MAX_CLOCK_DIFFERENCE);
		return this.known.updateAndGet((old) -> {
			JobRecord valid = old.reachesBeyond(limit) ? JobRecord.NONE : old;
			return (seen == null || seen.reachesBeyond(limit) || seen.isOlderThan(valid)) ? valid : seen;
		});
	}

	/**
	 * On the leader, brings the record up to date, and returns whether a turn is due. If
	 * none is, asks to be woken for the next one. Blocks.
	 */
	synchronized boolean isDue() {
		try {
			return findDueTurn(false) != null;
		}
		catch (RuntimeException ex) {
			retry(ex);
			return false;
		}
	}

	/**
	 * Records and returns the turn that is due, if there is one. Blocks.
	 * @param again whether a turn is due regardless of the schedule
	 */
	synchronized @Nullable Turn begin(boolean again) {
		try {
			Due due = findDueTurn(again);
			if (due == null) {
				return null;
			}
			JobRecord begun = due.record().begin(due.time(), this.identity);
			this.unconfirmed = begun;
			long revision = write(due.leadership(), due.revision(), begun).join();
			this.unconfirmed = null;
			this.retryDelay = Duration.ZERO;
			this.running = true;
			this.announced.updateAndGet((old) -> (old != null && old.time().isAfter(due.time())) ? old : null);
			remember(begun);
			return (outcome) -> end(due.leadership(), revision, begun, outcome);
		}
		catch (RuntimeException ex) {
			retry(ex);
			return null;
		}
	}

	/** What is not written here is written, or reported, by the next check. */
	private CompletableFuture<?> end(KvOwnership leadership, long revision, JobRecord begun, Outcome outcome) {
		CompletableFuture<?> written = CompletableFuture.completedFuture(null);
		if (outcome != Outcome.UNFINISHED) {
			JobRecord ended = begun.end(outcome, now());
			remember(ended);
			written = written.thenCompose((_) -> write(leadership, revision, ended));
		}
		return written.handle((_, _) -> {
			this.running = false;
			this.host.wakeAt(now());
			return null;
		});
	}

	private @Nullable Due findDueTurn(boolean again) {
		KvOwnership leadership = this.host.leadership();
		if (leadership == null || this.running) {
			return null;
		}
		KvEntry entry = this.host.read();
		String value = (entry != null) ? entry.text() : "";
		long revision = (entry != null) ? entry.modRevision() : 0;
		Announced waiting = this.announced.get();
		JobRecord last = remember(value);
		JobRecord record = last.keptBy(leaders(last, leadership.token(), waiting));
		if (last.equals(this.unconfirmed)) {
			return new Due(leadership, revision, record, last.turn());
		}
		if (last.outcome() == Outcome.RUNNING) {
			record = record.unfinished(now());
		}
		boolean requested = value.strip().equalsIgnoreCase(REQUEST);
		if (!requested && !record.format().equals(value)) {
			revision = write(leadership, revision, record).join();
		}
		remember(record);
		if (last.outcome() == Outcome.RUNNING) {
			logger.warn("The job %s did not finish its turn of %s in the instance %s. The turn is %s".formatted(
					Text.quote(this.name), last.turn(), Text.quote(last.instance()),
					this.repeatable ? "repeated" : "not repeated, since the job is not declared repeatable"));
		}
		Instant time = dueTime(record, waiting, requested || again);
		if (time == null) {
			this.retryDelay = Duration.ZERO;
			return null;
		}
		return new Due(leadership, revision, record, time);
	}

	/** Continues the series of leaders, unless one of them has not kept the record. */
	private Leaders leaders(JobRecord record, long token, @Nullable Announced waiting) {
		Leaders before = record.leaders();
		boolean gap = before.last() == 0
				|| (waiting != null && waiting.leader() > before.last() && waiting.leader() < token);
		return new Leaders(gap ? now() : before.since(), token);
	}

	/** Returns the time under which the due turn is recorded. */
	private @Nullable Instant dueTime(JobRecord record, @Nullable Announced waiting, boolean requested) {
		if (waiting != null && waiting.time().isAfter(record.turn())) {
			if (waiting.leader() == ANY_LEADER || !waiting.time().isBefore(record.leaders().since())) {
				return waiting.time();
			}
			this.announced.compareAndSet(waiting, null);
			logger.warn("The job " + Text.quote(this.name) + " does not catch up on its turn of " + waiting.time()
					+ ", since the leader at that time kept no record of the job and may have run it");
		}
		Instant now = now();
		boolean repeat = this.repeatable && record.outcome() == Outcome.UNFINISHED;
		if (requested || (repeat && !now.isBefore(this.ready))) {
			return now.isAfter(record.turn()) ? now : record.turn().plusMillis(1);
		}
		Optional<Instant> next = repeat ? Optional.of(this.ready)
				: this.intervals.stream().map((interval) -> interval.after(record)).min(Comparator.naturalOrder());
		if (next.isPresent() && !next.get().isAfter(now)) {
			return next.get().plus(MAX_PUNCTUAL_DELAY).isBefore(now) ? now : next.get();
		}
		next.ifPresent(this.host::wakeAt);
		return null;
	}

	private CompletableFuture<Long> write(KvOwnership leadership, long revision, JobRecord record) {
		Duration period = this.intervals.stream()
			.map(Interval::period)
			.max(Comparator.naturalOrder())
			.orElse(Duration.ZERO);
		return this.host.write(leadership, revision, record.format(), RETENTION.plus(period));
	}

	private void retry(RuntimeException failure) {
		Duration longer = this.retryDelay.multipliedBy(2).plusSeconds(1);
		this.retryDelay = (longer.compareTo(MAX_RETRY_DELAY) < 0) ? longer : MAX_RETRY_DELAY;
		if (this.host.leadership() != null) {
			logger.warn("The job " + Text.quote(this.name) + " waits, since its record cannot be updated", failure);
			this.host.wakeAt(now().plus(this.retryDelay));
		}
	}

	private Instant now() {
		return this.host.now().truncatedTo(ChronoUnit.MILLIS);
	}

	/** The clock, the leadership, the key and the scheduler of a job. */
	interface Host {

		Instant now();

		@Nullable KvOwnership leadership();

		/** Reads the job's key linearizably. */
		@Nullable KvEntry read();

		/**
		 * Writes the job's key, without blocking.
		 * @return the new revision; fails unless the leadership is held, and the key
		 * still has the given revision
		 */
		CompletableFuture<Long> write(KvOwnership leadership, long revision, String value, Duration timeToLive);

		/** Runs the job at that time if it is due then. Replaces an earlier request. */
		void wakeAt(Instant time);

	}

	/** The initial delay counts from the creation of the record. */
	private record Interval(Duration period, boolean fromEnd, Duration initialDelay, Instant start) {

		Instant after(JobRecord record) {
			Instant due;
			if (record.outcome() == Outcome.NONE) {
				due = this.initialDelay.isPositive() ? record.leaders().since().plus(this.initialDelay) : this.start;
			}
			else {
				boolean ended = this.fromEnd && record.ended().isAfter(record.turn());
				due = (ended ? record.ended() : record.turn()).plus(this.period);
			}
			return due.isAfter(this.start) ? due : this.start;
		}

	}

	private record Announced(Instant time, long leader) {
	}

	private record Due(KvOwnership leadership, long revision, JobRecord record, Instant time) {
	}

}
