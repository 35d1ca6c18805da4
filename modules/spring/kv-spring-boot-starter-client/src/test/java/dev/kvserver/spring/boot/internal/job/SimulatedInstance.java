package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.spring.boot.internal.job.JobSimulationTests.Event;
import dev.kvserver.spring.boot.internal.job.Roster.Candidate;
import dev.kvserver.spring.boot.internal.job.Roster.JobList;
import dev.kvserver.spring.boot.internal.job.SimulatedWorld.Candidacy;
import dev.kvserver.spring.boot.internal.leader.Turn;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.support.CronTrigger;

import static dev.kvserver.spring.boot.internal.job.SimulatedWorld.HAND_OVER_TIMEOUT;
import static dev.kvserver.spring.boot.internal.job.SimulatedWorld.JOB;
import static dev.kvserver.spring.boot.internal.job.SimulatedWorld.MAX_SKEW;
import static dev.kvserver.spring.boot.internal.job.SimulatedWorld.PERIOD;
import static dev.kvserver.spring.boot.internal.job.SimulatedWorld.SHUTDOWN_TIMEOUT;
import static dev.kvserver.spring.boot.internal.job.SimulatedWorld.START;
import static dev.kvserver.spring.boot.internal.job.SimulatedWorld.TIME_TO_LIVE;
import static java.util.Objects.requireNonNull;

/**
 * An instance in a {@link SimulatedWorld}, with the real {@link Job} and
 * {@link JobLists}.
 */
final class SimulatedInstance implements JobHost {

	private final SimulatedWorld world;

	private final Job job = new Job(JOB, this);

	private final JobLists lists = new JobLists();

	private final int skew;

	private final Instant started;

	private final boolean hasJob;

	@Nullable JobSchedule schedule;

	Candidacy candidacy = new Candidacy(0);

	private Roster roster = new Roster(0, List.of(), Set.of(), Map.of());

	private long watched;

	private int seenPauses;

	private int frozenUntil;

	/** Whether the instance is frozen within a write, while the others go on. */
	private boolean writing;

	private int lastFault;

	/** Whether the last request has failed. */
	private boolean failing;

	private boolean stopping;

	private int stopsAt = Integer.MAX_VALUE;

	private boolean handedOver;

	/** Until when another job occupies the scheduler. */
	private int busyUntil;

	boolean dead;

	private @Nullable Instant wakeUp;

	private Instant lastTick = JobRecord.NEVER;

	/** The latest cron turn that must not be lost. */
	private Instant owed = JobRecord.NEVER;

	@Nullable Turn turn;

	private int turnEnds;

	private boolean interruptible;

	SimulatedInstance(SimulatedWorld world) {
		this.world = world;
		this.skew = world.random.nextInt(MAX_SKEW + 1);
		this.started = now();
		this.hasJob = !world.chance(3);
		this.lastFault = world.second;
		this.seenPauses = world.pauses.size() / 2 * 2;
		if (this.hasJob && !world.chance(4)) {
			createBean();
		}
	}

	private void createBean() {
		this.schedule = this.world.cron ? new JobSchedule.Cron(new CronTrigger("0 * * * * *"), ZoneOffset.UTC, now())
				: new JobSchedule.Interval(Duration.ofSeconds(PERIOD), JobSchedule.Interval.Kind.RATE, Duration.ZERO,
						now());
		this.job.add(this.schedule);
		this.lastTick = latestCronTime();
		this.lastFault = this.world.second;
		this.wakeUp = now();
	}

	void step() {
		if (this.dead || this.writing || this.world.second < this.frozenUntil) {
			return;
		}
		if (this.world.chance(400)) {
			this.dead = true;
			return;
		}
		if (this.world.chance(600)) {
			stopAt(this.world.second);
		}
		this.stopping = this.world.second >= this.stopsAt;
		if (this.world.chance(200)) {
			this.busyUntil = this.world.second + this.world.random.nextInt(2 * PERIOD);
		}
		if (this.world.chance(300)) {
			this.frozenUntil = this.world.second + this.world.random.nextInt(4 * TIME_TO_LIVE);
			this.lastFault = this.frozenUntil;
			return;
		}
		refreshBean();
		// After a freeze, the work continues before the instance notices anything.
		work();
		renew();
		if (this.stopping) {
			shutDown();
		}
		checkNothingIsOverdue();
	}

	void stopAt(int second) {
		this.stopsAt = Math.min(this.stopsAt, second);
	}

	/**
	 * The candidacy is only revoked if the method has returned before the process ends.
	 */
	private void shutDown() {
		int elapsed = this.world.second - this.stopsAt;
		if (elapsed >= HAND_OVER_TIMEOUT && this.interruptible) {
			endTurn(KvJobOutcome.UNFINISHED);
		}
		if (this.turn == null) {
			this.world.queue.remove(this.world.isAvailable() ? this.candidacy.token : 0);
			this.world.revision++;
		}
		if (!this.handedOver && (this.turn == null || elapsed >= HAND_OVER_TIMEOUT)) {
			this.handedOver = true;
			this.world.count(Event.TURN_OUTLASTING_THE_HAND_OVER, this.turn != null);
			handOverDueTurn();
		}
		this.dead = this.turn == null || elapsed >= HAND_OVER_TIMEOUT + SHUTDOWN_TIMEOUT;
	}

	private void handOverDueTurn() {
		// What is owed does not depend on what the job believes to be due.
		Instant latest = latestCronTime();
		if (this.schedule instanceof JobSchedule.Cron cron && latest.isAfter(cron.start())
				&& latest.isAfter(this.world.created)) {
			this.world.owed = JobRecord.later(this.world.owed, latest);
		}
		Instant due = this.job.dueCronTurn();
		if (due == null) {
			return;
		}
		if (!this.world.isAvailable() || !this.world.roster().hasOtherCandidate(JOB, this.candidacy.token)) {
			report(new Omission(Omission.Reason.NO_SUCCESSOR, due, due, 0));
			dropNote(due.toString());
		}
		else if (this.world.note.compareTo(due.toString()) <= 0) {
			this.world.storeNote(due.toString());
		}
	}

	private void refreshBean() {
		if (this.schedule != null && this.world.chance(150)) {
			this.world.count(Event.REFRESH_DURING_A_TURN, this.turn != null);
			this.job.remove(this.schedule);
			this.schedule = null;
			this.lastFault = this.world.second;
		}
		if (this.schedule == null && this.hasJob && this.world.chance(10)) {
			createBean();
		}
	}

	private void work() {
		if (this.world.second >= this.turnEnds) {
			endTurn(this.world.chance(5) ? KvJobOutcome.FAILED : KvJobOutcome.SUCCEEDED);
		}
		if (this.world.second < this.busyUntil) {
			return;
		}
		if (this.world.cron && this.schedule != null && latestCronTime().isAfter(this.lastTick)) {
			this.lastTick = latestCronTime();
			this.job.announce(this.lastTick);
			this.owed = this.lastTick;
			this.wakeUp = now();
		}
		if (this.wakeUp != null && !this.wakeUp.isAfter(now())) {
			this.wakeUp = null;
			KvOwnership claim = claim();
			Turn next = this.job.prepareTurn() ? this.job.begin(Job.Demand.IF_DUE) : null;
			if (next != null) {
				Instant time = this.job.record().turn();
				this.world.count(Event.LATE_TURN, time.plusSeconds(1).isBefore(now()) || !this.world.cron);
				this.world.count(Event.TURN_OF_A_FOLLOWER, this.world.queue.lowerKey(this.candidacy.token) != null);
				this.world.count(Event.TURN_BY_A_FURTHER_LIST, requireNonNull(claim).token() > this.candidacy.token);
				this.world.count(Event.TURN_KNOWN_BY_A_NOTE, time.isBefore(this.started) || !this.world.cron);
				this.turn = next;
				this.interruptible = this.world.chance(2);
				this.turnEnds = this.world.second + 1
						+ this.world.random.nextInt(this.world.chance(4) ? 2 * PERIOD : 15);
			}
		}
	}

	private void endTurn(KvJobOutcome outcome) {
		Turn running = this.turn;
		this.turn = null;
		if (running != null) {
			running.end(outcome).join();
		}
	}

	private void renew() {
		if (this.candidacy.renewed + TIME_TO_LIVE <= this.world.second
				|| !this.world.queue.containsKey(this.candidacy.token)) {
			endTurn(KvJobOutcome.UNFINISHED);
			this.candidacy = new Candidacy(this.world.isAvailable() ? ++this.world.revision : 0);
			if (this.world.isAvailable()) {
				this.world.queue.put(this.candidacy.token, this.candidacy);
			}
			this.lastFault = this.world.second;
		}
		if (!this.world.isAvailable()) {
			this.lastFault = this.world.second;
			return;
		}
		this.candidacy.renewed = this.world.second;
		if (this.watched != this.world.modRevision) {
			this.watched = this.world.modRevision;
			this.job.recordChanged(this.world.value, this.watched);
		}
		this.job.otherKeyChanged(this.world.otherRevision);
		while (this.seenPauses < this.world.pauses.size()) {
			this.job.notePause(this.seenPauses++ % 2 == 0);
		}
		// The update can lag behind.
		if (!this.world.chance(4)) {
			update();
		}
	}

	private void update() {
		this.lists.update(this.candidacy.token,
				() -> (this.schedule != null || this.job.isRunning()) ? Set.of(JOB) : Set.of());
		boolean changed = this.roster.revision() != this.world.revision;
		if (changed) {
			this.roster = this.world.roster();
			this.lastFault = this.world.second;
		}
		this.lists.differences(requireNonNull(this.roster.candidate(this.candidacy.token))).forEach((number, jobs) -> {
			long revision = ++this.world.revision;
			this.candidacy.lists.compute(number, (_, old) -> (number > 0 && jobs.isEmpty()) ? null
					: new JobList((old != null) ? old.revision() : revision, jobs));
		});
		if (changed && this.job.prepareTurn()) {
			this.wakeUp = now();
		}
	}

	/** Whether the instance is healthy, and the store has shown it its own lists. */
	boolean isSettled() {
		Candidate self = this.roster.candidate(this.candidacy.token);
		return !this.dead && !this.stopping && !this.writing && this.world.second > this.lastFault
				&& this.roster.revision() == this.world.revision && self != null
				&& (self.place(JOB) != Roster.NO_PLACE) == (this.schedule != null)
				&& this.lists.differences(self).isEmpty();
	}

	/** A runner that has been healthy for a while has handled all that was due. */
	private void checkNothingIsOverdue() {
		if (claim() == null || !isSettled() || this.turn != null || this.world.second < this.turnEnds + 2
				|| this.world.second < this.busyUntil || (this.failing && this.wakeUp != null)) {
			return;
		}
		Instant latest = this.world.record.latest();
		Instant left = this.world.owed;
		if (latest.isBefore(left) && !left.isBefore(latestCronTime()) && !this.world.wasPausedSince(left)
				&& !this.world.isReported(left)) {
			throw new AssertionError(this.world.seed + ": the turn of " + left + " has vanished in a rollout");
		}
		if (this.world.cron ? !this.owed.isBefore(this.world.created) && latest.isBefore(this.owed)
				: !latest.plusSeconds(PERIOD + 1).isAfter(now())) {
			throw new AssertionError(this.world.seed + ": the turn after " + latest + " is overdue at " + now());
		}
	}

	private Instant latestCronTime() {
		return START.plusSeconds((this.world.second + this.skew) / PERIOD * (long) PERIOD);
	}

	@Override
	public Instant now() {
		return START.plusSeconds(this.world.second + this.skew);
	}

	@Override
	public String identity() {
		return "instance";
	}

	@Override
	public boolean isRepeatable() {
		return false;
	}

	@Override
	public @Nullable KvOwnership claim() {
		long place = this.lists.place(JOB, this.candidacy.token, this.roster);
		return (this.stopping || this.schedule == null || place == Roster.NO_PLACE) ? null
				: new Claim(this.candidacy.token, place);
	}

	@Override
	public JobKeys read() {
		this.failing = !this.world.isAvailable();
		if (this.failing) {
			throw new IllegalStateException("outage");
		}
		return new JobKeys(this.world.revision, this.world.value, "", "", this.world.note, this.world.isPaused());
	}

	@Override
	public CompletableFuture<JobKeys> write(KvOwnership claim, JobKeys expected, JobRecord record,
			Duration timeToLive) {
		if (this.world.chance(30)) {
			this.writing = true;
			for (int left = this.world.random.nextInt(4 * TIME_TO_LIVE); left > 0; left--) {
				this.world.step();
			}
			this.writing = false;
			this.lastFault = this.world.second;
		}
		boolean begins = record.outcome() == KvJobOutcome.RUNNING;
		boolean applied = this.world.isAvailable() && this.world.queue.containsKey(((Claim) claim).candidacy())
				&& this.world.modRevision <= expected.revision()
				&& !(begins && !expected.paused() && this.world.isPaused()) && !this.world.chance(30);
		if (applied) {
			this.world.store(record);
		}
		this.failing = !applied || this.world.chance(30);
		if (this.failing) {
			return CompletableFuture.failedFuture(new ConcurrentModificationException());
		}
		if (begins) {
			this.world.begin(record.turn());
		}
		return CompletableFuture.completedFuture(expected.with(record, this.world.revision));
	}

	@Override
	public CompletableFuture<?> writeCopy(KvOwnership claim, JobRecord record, long revision) {
		// Nobody requests a turn here, so no copy is ever read.
		return CompletableFuture.completedFuture(null);
	}

	@Override
	public void dropNote(String note) {
		if (this.world.isAvailable() && this.world.note.equals(note)) {
			this.world.storeNote("");
		}
	}

	@Override
	public void wakeAt(Instant time) {
		this.wakeUp = time;
	}

	@Override
	public void report(Omission omission) {
		this.world.omissions.add(omission);
		this.world.count(Event.PAUSED_TURN, omission.reason() == Omission.Reason.PAUSED);
		this.world.count(Event.SUPERSEDED_TURN, omission.superseded() > 0);
	}

	private record Claim(long candidacy, long token) implements KvOwnership {

		@Override
		public String name() {
			return "role";
		}

		@Override
		public boolean isHeld() {
			return true;
		}

		@Override
		public Compare condition() {
			return Compare.getDefaultInstance();
		}

		@Override
		public void onLost(Runnable action) {
		}

		@Override
		public void close() {
		}

	}

}
