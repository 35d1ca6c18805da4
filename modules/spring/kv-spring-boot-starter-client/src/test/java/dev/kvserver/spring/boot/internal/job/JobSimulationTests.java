package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.spring.boot.internal.job.Roster.Candidate;
import dev.kvserver.spring.boot.internal.job.Roster.JobList;
import dev.kvserver.spring.boot.internal.leader.Turn;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.scheduling.support.CronTrigger;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Four instances, some of which have one job, in virtual seconds. They stop, are killed,
 * and freeze, also between reading and writing the record. Their beans are destroyed and
 * created again, and their clocks differ. The store has outages, writes fail or lose
 * their response, and an operator pauses the job. {@code -Dkv.seed} selects other
 * histories, and {@code -Dkv.simulations} their number.
 */
@Tag("integration")
class JobSimulationTests {

	private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

	private static final String JOB = "job";

	private static final int PERIOD = 60;

	private static final int TIME_TO_LIVE = 10;

	private static final int MAX_SKEW = 3;

	private static final int SECONDS = 100 * PERIOD;

	private static final LoggingSystem LOGGING = LoggingSystem.get(JobSimulationTests.class.getClassLoader());

	@BeforeAll
	static void silenceWarnings() {
		LOGGING.setLogLevel(Job.class.getName(), LogLevel.ERROR);
	}

	@AfterAll
	static void restoreWarnings() {
		LOGGING.setLogLevel(Job.class.getName(), null);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void eachTurnBeginsAtMostOnceAndNoneIsLost(boolean cron) {
		long first = Long.getLong("kv.seed", 1);
		Map<Event, Integer> events = new EnumMap<>(Event.class);
		for (long seed = first; seed < first + Integer.getInteger("kv.simulations", 10); seed++) {
			new World(seed, cron, events).run();
		}
		assertThat(events).containsOnlyKeys(Event.values())
			.allSatisfy((event, count) -> assertThat(count).as(event.name()).isGreaterThan(5));
	}

	/** What the histories must contain to prove anything. */
	private enum Event {

		LATE_TURN, UNFINISHED_TURN, TURN_OF_A_FOLLOWER, TURN_BY_A_FURTHER_LIST, REFRESH_DURING_A_TURN, PAUSED_TURN,
		SUPERSEDED_TURN

	}

	private static final class World {

		private final String seed;

		private final boolean cron;

		private final SplittableRandom random;

		private final Map<Event, Integer> events;

		private final List<Instance> instances = new ArrayList<>();

		/** The candidates by their tokens. */
		private final TreeMap<Long, Candidacy> queue = new TreeMap<>();

		private final List<Instant> begun = new ArrayList<>();

		/** The turns that the record has shown as ended or unfinished. */
		private final Set<Instant> finished = new HashSet<>();

		private final List<Omission> omissions = new ArrayList<>();

		/** The seconds at which the pauses have begun and ended, in turns. */
		private final List<Integer> pauses = new ArrayList<>();

		private String value = "";

		private long modRevision;

		private JobRecord record = JobRecord.NONE;

		/** When the record was first written, by the fastest clock. */
		private Instant created = Instant.MAX;

		private long revision;

		private int second;

		private int outageUntil;

		World(long seed, boolean cron, Map<Event, Integer> events) {
			this.seed = "seed " + seed;
			this.cron = cron;
			this.random = new SplittableRandom(seed);
			this.events = events;
		}

		void run() {
			while (this.second < SECONDS) {
				step();
			}
			assertThat(this.finished).as(this.seed).containsAll(this.begun.subList(0, this.begun.size() - 1));
			for (Instant turn = START; this.cron
					&& turn.isBefore(this.record.turn()); turn = turn.plusSeconds(PERIOD)) {
				if (turn.isAfter(this.created) && !this.finished.contains(turn)) {
					assertThat(isReported(turn)).as("%s: the turn of %s is reported", this.seed, turn).isTrue();
				}
			}
		}

		private boolean isReported(Instant turn) {
			return this.omissions.stream().anyMatch((each) -> !turn.isBefore(each.from()) && !turn.isAfter(each.to()));
		}

		void step() {
			this.second++;
			this.instances.removeIf((instance) -> instance.dead);
			if (this.instances.size() < 4 && chance(10)) {
				this.instances.add(new Instance(this));
			}
			if (chance(500)) {
				this.outageUntil = this.second + this.random.nextInt(3 * PERIOD);
			}
			if (isAvailable()) {
				if (isPaused() ? this.second > this.pauses.getLast() + PERIOD && chance(PERIOD) : chance(1000)) {
					this.pauses.add(this.second);
					this.revision++;
				}
				if (this.queue.values().removeIf((each) -> each.renewed + TIME_TO_LIVE < this.second)) {
					this.revision++;
				}
			}
			List.copyOf(this.instances).forEach(Instance::step);
			checkThereIsOneRunner();
		}

		/** An instance may be mistaken, but only if the store would reject its writes. */
		private void checkThereIsOneRunner() {
			long runners = this.instances.stream()
				.filter((each) -> this.queue.containsKey(each.candidacy.token) && each.claim() != null)
				.count();
			boolean settled = this.queue.size() == this.instances.size()
					&& this.instances.stream().allMatch(Instance::isSettled);
			boolean wanted = settled && this.instances.stream().anyMatch((each) -> each.schedule != null);
			if (runners > 1 || (wanted && runners == 0)) {
				throw new AssertionError(this.seed + ": " + runners + " runners at " + this.second);
			}
		}

		boolean chance(int oneIn) {
			return this.random.nextInt(oneIn) == 0;
		}

		boolean isAvailable() {
			return this.second >= this.outageUntil;
		}

		boolean isPaused() {
			return this.pauses.size() % 2 == 1;
		}

		void count(Event event, boolean occurred) {
			if (occurred) {
				this.events.merge(event, 1, Integer::sum);
			}
		}

		Roster roster() {
			List<Candidate> candidates = this.queue.values()
				.stream()
				.map((each) -> new Candidate(each.token, each.token, "", Map.copyOf(each.lists)))
				.toList();
			return new Roster(this.revision, candidates, Set.of(), Map.of());
		}

		void store(JobRecord written) {
			if (this.value.isEmpty()) {
				this.created = START.plusSeconds(this.second + MAX_SKEW);
			}
			if (written.outcome() == KvJobOutcome.UNFINISHED && this.record.outcome() == KvJobOutcome.RUNNING) {
				count(Event.UNFINISHED_TURN, true);
				assertThat(this.instances).as("%s: a job is not taken from a living runner", this.seed)
					.noneMatch((each) -> each.turn != null && this.queue.containsKey(each.candidacy.token));
			}
			this.value = written.format();
			this.modRevision = ++this.revision;
			this.record = requireNonNull(JobRecord.parse(this.value));
			if (written.outcome() != KvJobOutcome.RUNNING) {
				this.finished.add(written.turn());
			}
		}

		void begin(Instant turn) {
			if (!this.begun.isEmpty()) {
				assertThat(turn).as(this.seed).isAfterOrEqualTo(this.begun.getLast().plusSeconds(PERIOD));
			}
			long time = Duration.between(START, turn).toSeconds();
			for (int i = 0; i < this.pauses.size(); i += 2) {
				int end = (i + 1 < this.pauses.size()) ? this.pauses.get(i + 1) : Integer.MAX_VALUE;
				assertThat(time > this.pauses.get(i) + MAX_SKEW && time < end)
					.as("%s: the turn of %s is paused", this.seed, turn)
					.isFalse();
			}
			this.begun.add(turn);
		}

	}

	private static final class Instance implements Job.Host {

		private final World world;

		private final Job job = new Job(JOB, this);

		private final JobLists lists = new JobLists();

		private final int skew;

		private final boolean hasJob;

		private @Nullable JobSchedule schedule;

		private Candidacy candidacy = new Candidacy(0);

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

		private boolean dead;

		private @Nullable Instant wakeUp;

		private Instant lastTick = JobRecord.NEVER;

		/** The latest cron turn that must not be lost. */
		private Instant owed = JobRecord.NEVER;

		private @Nullable Turn turn;

		private int turnEnds;

		Instance(World world) {
			this.world = world;
			this.skew = world.random.nextInt(MAX_SKEW + 1);
			this.hasJob = !world.chance(3);
			this.lastFault = world.second;
			this.seenPauses = world.pauses.size() / 2 * 2;
			if (this.hasJob && !world.chance(4)) {
				createBean();
			}
		}

		private void createBean() {
			this.schedule = this.world.cron
					? new JobSchedule.Cron(new CronTrigger("0 * * * * *"), ZoneOffset.UTC, now())
					: new JobSchedule.Interval(Duration.ofSeconds(PERIOD), false, Duration.ZERO, now());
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
			this.stopping |= this.world.chance(300);
			if (this.world.chance(300)) {
				this.frozenUntil = this.world.second + this.world.random.nextInt(4 * TIME_TO_LIVE);
				this.lastFault = this.frozenUntil;
				return;
			}
			refreshBean();
			// After a freeze, the work continues before the instance notices anything.
			work();
			renew();
			if (this.stopping && this.turn == null) {
				this.world.queue.remove(this.world.isAvailable() ? this.candidacy.token : 0);
				this.world.revision++;
				this.dead = true;
			}
			checkNothingIsOverdue();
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
			if (this.world.cron && this.schedule != null && latestCronTime().isAfter(this.lastTick)) {
				this.lastTick = latestCronTime();
				this.job.announce(this.lastTick, false);
				this.owed = this.lastTick;
				this.wakeUp = now();
			}
			if (this.wakeUp != null && !this.wakeUp.isAfter(now())) {
				this.wakeUp = null;
				KvOwnership claim = claim();
				Turn next = this.job.isDue() ? this.job.begin(false) : null;
				if (next != null) {
					Instant time = this.job.record().turn();
					this.world.count(Event.LATE_TURN, time.plusSeconds(1).isBefore(now()) || !this.world.cron);
					this.world.count(Event.TURN_OF_A_FOLLOWER, this.world.queue.lowerKey(this.candidacy.token) != null);
					this.world.count(Event.TURN_BY_A_FURTHER_LIST,
							requireNonNull(claim).token() > this.candidacy.token);
					this.turn = next;
					this.turnEnds = this.world.second + 1 + this.world.random.nextInt(15);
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
				this.job.remember(this.world.value);
			}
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
			this.lists.differences(requireNonNull(this.roster.candidate(this.candidacy.token)))
				.forEach((number, jobs) -> {
					long revision = ++this.world.revision;
					this.candidacy.lists.compute(number, (_, old) -> (number > 0 && jobs.isEmpty()) ? null
							: new JobList((old != null) ? old.revision() : revision, jobs));
				});
			if (changed && this.job.isDue()) {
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
					|| (this.failing && this.wakeUp != null)) {
				return;
			}
			Instant latest = this.world.record.latest();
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
		public Job.Stored read() {
			this.failing = !this.world.isAvailable();
			if (this.failing) {
				throw new IllegalStateException("outage");
			}
			return new Job.Stored(this.world.revision, this.world.value, "", this.world.isPaused());
		}

		@Override
		public CompletableFuture<Job.Stored> write(KvOwnership claim, Job.Stored expected, JobRecord record,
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
			return CompletableFuture
				.completedFuture(new Job.Stored(this.world.revision, record.format(), "", expected.paused()));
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

	}

	/** The keys of a lease. */
	private static final class Candidacy {

		private final long token;

		private final Map<Integer, JobList> lists = new HashMap<>();

		private int renewed;

		Candidacy(long token) {
			this.token = token;
		}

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
