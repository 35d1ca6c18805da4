package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

import dev.kvserver.spring.boot.internal.job.JobSimulationTests.Event;
import dev.kvserver.spring.boot.internal.job.Roster.Candidate;
import dev.kvserver.spring.boot.internal.job.Roster.JobList;
import dev.kvserver.spring.boot.job.KvJobOutcome;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The store and the instances of a {@link JobSimulationTests simulation}, with its
 * invariants.
 */
final class SimulatedWorld {

	static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

	static final String JOB = "job";

	static final int PERIOD = 60;

	static final int TIME_TO_LIVE = 10;

	static final int HAND_OVER_TIMEOUT = 20;

	/** How long a process still waits for its scheduler after the hand-over. */
	static final int SHUTDOWN_TIMEOUT = 30;

	static final int MAX_SKEW = 3;

	static final int SECONDS = 100 * PERIOD;

	final String seed;

	final boolean cron;

	final SplittableRandom random;

	final Map<Event, Integer> events;

	final List<SimulatedInstance> instances = new ArrayList<>();

	/** The candidates by their tokens. */
	final TreeMap<Long, Candidacy> queue = new TreeMap<>();

	final List<Instant> begun = new ArrayList<>();

	/** The turns that the record has shown as ended or unfinished. */
	final Set<Instant> finished = new HashSet<>();

	final List<Omission> omissions = new ArrayList<>();

	/** The seconds at which the pauses have begun and ended, in turns. */
	final List<Integer> pauses = new ArrayList<>();

	String value = "";

	long modRevision;

	String note = "";

	/** The revision of the last change of the pause or the note. */
	long otherRevision;

	/** The latest cron turn that was due when an instance stopped in order. */
	Instant owed = JobRecord.NEVER;

	JobRecord record = JobRecord.NONE;

	/** When the record was first written, by the fastest clock. */
	Instant created = Instant.MAX;

	long revision;

	int second;

	int outageUntil;

	SimulatedWorld(long seed, boolean cron, Map<Event, Integer> events) {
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
		for (Instant turn = START; this.cron && turn.isBefore(this.record.turn()); turn = turn.plusSeconds(PERIOD)) {
			if (turn.isAfter(this.created) && !this.finished.contains(turn)) {
				assertThat(isReported(turn)).as("%s: the turn of %s is reported", this.seed, turn).isTrue();
			}
		}
	}

	boolean isReported(Instant turn) {
		return this.omissions.stream().anyMatch((each) -> !turn.isBefore(each.from()) && !turn.isAfter(each.to()));
	}

	void step() {
		this.second++;
		this.instances.removeIf((instance) -> instance.dead);
		if (this.instances.size() < 4 && chance(10)) {
			this.instances.add(new SimulatedInstance(this));
		}
		if (chance(400)) {
			// A rollout replaces the instances in any order.
			this.instances.forEach((each) -> each.stopAt(this.second + this.random.nextInt(PERIOD)));
		}
		if (chance(500)) {
			this.outageUntil = this.second + this.random.nextInt(3 * PERIOD);
		}
		if (isAvailable()) {
			if (isPaused() ? this.second > this.pauses.getLast() + PERIOD && chance(PERIOD) : chance(1000)) {
				this.pauses.add(this.second);
				this.otherRevision = ++this.revision;
			}
			this.queue.values().forEach((each) -> each.expired = each.renewed + TIME_TO_LIVE < this.second);
			if (this.queue.values().removeIf((each) -> each.expired)) {
				this.revision++;
			}
		}
		List.copyOf(this.instances).forEach(SimulatedInstance::step);
		checkThereIsOneRunner();
	}

	/** An instance may be mistaken, but only if the store would reject its writes. */
	private void checkThereIsOneRunner() {
		long runners = this.instances.stream()
			.filter((each) -> this.queue.containsKey(each.candidacy.token) && each.claim() != null)
			.count();
		boolean settled = this.queue.size() == this.instances.size()
				&& this.instances.stream().allMatch(SimulatedInstance::isSettled);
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

	void storeNote(String text) {
		this.note = text;
		this.otherRevision = ++this.revision;
	}

	/** Whether the job was paused at any time since a turn fell due. */
	boolean wasPausedSince(Instant turn) {
		return isPaused()
				|| (!this.pauses.isEmpty() && !START.plusSeconds(this.pauses.getLast() + MAX_SKEW).isBefore(turn));
	}

	void begin(Instant turn) {
		assertThat(this.instances).as("%s: turns only overlap if a method outlives its lease", this.seed)
			.noneMatch((each) -> !each.dead && each.turn != null && !each.candidacy.expired);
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

	/** The keys of a lease. */
	static final class Candidacy {

		final long token;

		final Map<Integer, JobList> lists = new HashMap<>();

		int renewed;

		boolean expired;

		Candidacy(long token) {
			this.token = token;
		}

	}

}
