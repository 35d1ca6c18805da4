package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.spring.boot.internal.leader.Turn;
import dev.kvserver.spring.boot.internal.leader.Turn.Outcome;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Three instances of one job, in virtual seconds. They stop, are killed, and pause, also
 * between reading and writing the record. Their clocks differ, and writes fail or lose
 * their response. {@code -Dkv.seed} selects other histories.
 */
class JobSimulationTests {

	private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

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
		int late = 0;
		int unfinished = 0;
		for (long seed = first; seed < first + 20; seed++) {
			World world = new World(seed, cron);
			world.run();
			late += world.late;
			unfinished += world.reported.size();
		}
		assertThat(late).as("turns that were caught up").isGreaterThan(40);
		assertThat(unfinished).as("unfinished turns").isGreaterThan(40);
	}

	private static final class World {

		private final long seed;

		private final boolean cron;

		private final SplittableRandom random;

		private final List<Instance> instances = new ArrayList<>();

		/** The candidates by their tokens. */
		private final TreeMap<Long, Instance> queue = new TreeMap<>();

		/** The leaderships that were too short to write the record. */
		private final Set<Long> silentLeaders = new HashSet<>();

		private final List<Instant> begun = new ArrayList<>();

		private final Set<Instant> ended = new HashSet<>();

		private final Set<Instant> reported = new HashSet<>();

		private @Nullable KvEntry entry;

		private JobRecord record = JobRecord.NONE;

		/** When the record was first written, by the fastest clock. */
		private Instant created = JobRecord.NEVER;

		private long revision;

		private int second;

		/** The leaders that the instances have seen at each cron time. */
		private final Map<Instant, Set<Long>> leadersAt = new HashMap<>();

		private int late;

		World(long seed, boolean cron) {
			this.seed = seed;
			this.cron = cron;
			this.random = new SplittableRandom(seed);
		}

		void run() {
			while (this.second < SECONDS) {
				step();
			}
			Set<Instant> accounted = new HashSet<>(this.ended);
			accounted.addAll(this.reported);
			assertThat(accounted).as("seed %d", this.seed).containsAll(this.begun.subList(0, this.begun.size() - 1));
		}

		void step() {
			this.second++;
			this.instances.removeIf((instance) -> instance.dead);
			if (this.instances.size() < 3 && chance(10)) {
				this.instances.add(new Instance(this));
			}
			this.queue.values().removeIf((instance) -> instance.renewed + TIME_TO_LIVE < this.second);
			List.copyOf(this.instances).forEach(Instance::step);
		}

		boolean chance(int oneIn) {
			return this.random.nextInt(oneIn) == 0;
		}

		long leader() {
			return this.queue.isEmpty() ? 0 : this.queue.firstKey();
		}

		/** A leader that has never written looks like one that keeps no records. */
		boolean mustCatchUp(Instant turn) {
			return this.entry != null && !turn.isBefore(this.created)
					&& Collections.disjoint(this.leadersAt.getOrDefault(turn, Set.of()), this.silentLeaders);
		}

		void store(String value) {
			if (this.entry == null) {
				this.created = START.plusSeconds(this.second + MAX_SKEW);
			}
			this.entry = KvEntry.of(ByteString.EMPTY, ByteString.copyFromUtf8(value), 1, ++this.revision, 1, 0);
			this.record = requireNonNull(JobRecord.parse(value));
			switch (this.record.outcome()) {
				case UNFINISHED -> this.reported.add(this.record.turn());
				case SUCCEEDED, FAILED -> this.ended.add(this.record.turn());
				case NONE, RUNNING -> {
				}
			}
		}

		void begin(Instant turn) {
			if (!this.begun.isEmpty()) {
				assertThat(turn).as("seed %d", this.seed).isAfterOrEqualTo(this.begun.getLast().plusSeconds(PERIOD));
			}
			this.begun.add(turn);
		}

	}

	private static final class Instance implements Job.Host {

		private final World world;

		private final Job job = new Job("job", "instance", false, this);

		private final int skew;

		private long token;

		/** The leadership that this instance believes to hold. */
		private @Nullable Leadership leadership;

		private long knownLeader;

		private long watched;

		private int renewed;

		private int pausedUntil;

		/** Whether the instance is paused within a write, while the others go on. */
		private boolean writing;

		private int lastFault;

		/** Whether the last write has failed. */
		private boolean failing;

		private boolean stopping;

		private boolean dead;

		private @Nullable Instant wakeUp;

		private Instant lastTick;

		/** The latest cron turn that must not be lost. */
		private Instant owed = JobRecord.NEVER;

		private @Nullable Turn turn;

		private int turnEnds;

		Instance(World world) {
			this.world = world;
			this.skew = world.random.nextInt(MAX_SKEW + 1);
			this.lastTick = latestCronTime();
			this.lastFault = world.second;
			if (!world.cron) {
				this.job.addInterval(Duration.ofSeconds(PERIOD), false, Duration.ZERO);
			}
		}

		void step() {
			if (this.dead || this.writing || this.world.second < this.pausedUntil) {
				return;
			}
			if (this.world.chance(300)) {
				this.dead = true;
				return;
			}
			this.stopping |= this.world.chance(200);
			if (this.world.chance(300)) {
				this.pausedUntil = this.world.second + this.world.random.nextInt(4 * TIME_TO_LIVE);
				this.lastFault = this.pausedUntil;
				return;
			}
			// After a pause, the work continues before the instance notices anything.
			work();
			renew();
			if (this.stopping && this.turn == null) {
				this.world.queue.remove(this.token);
				this.dead = true;
			}
			checkNothingIsOverdue();
		}

		private void work() {
			Turn running = this.turn;
			if (running != null && this.world.second >= this.turnEnds) {
				this.turn = null;
				running.end(this.world.chance(5) ? Outcome.FAILED : Outcome.SUCCEEDED).join();
			}
			if (this.world.cron && latestCronTime().isAfter(this.lastTick)) {
				this.lastTick = latestCronTime();
				this.job.announce(this.lastTick, this.knownLeader);
				this.owed = this.lastTick;
				this.world.leadersAt.computeIfAbsent(this.owed, (_) -> new HashSet<>()).add(this.knownLeader);
				this.wakeUp = now();
			}
			if (this.wakeUp != null && !this.wakeUp.isAfter(now())) {
				this.wakeUp = null;
				Turn next = this.job.isDue() ? this.job.begin(false) : null;
				if (next != null) {
					Instant time = this.job.record().turn();
					this.world.begin(time);
					this.world.late += (time.plusSeconds(1).isBefore(now()) || !this.world.cron) ? 1 : 0;
					this.turn = next;
					this.turnEnds = this.world.second + 1 + this.world.random.nextInt(15);
				}
			}
		}

		private void renew() {
			if (!this.world.queue.containsKey(this.token)) {
				this.leadership = null;
				Turn interrupted = this.turn;
				this.turn = null;
				if (interrupted != null) {
					interrupted.end(Outcome.UNFINISHED).join();
				}
				this.token = ++this.world.revision;
				this.world.queue.put(this.token, this);
				this.world.silentLeaders.add(this.token);
			}
			this.renewed = this.world.second;
			this.knownLeader = this.world.leader();
			if (this.world.entry != null && this.world.entry.modRevision() > this.watched) {
				this.watched = this.world.entry.modRevision();
				this.job.remember(this.world.entry.text());
			}
			if (this.leadership == null && this.knownLeader == this.token) {
				this.leadership = new Leadership(this.token);
				this.lastFault = this.world.second;
				if (this.job.isDue()) {
					this.wakeUp = now();
				}
			}
		}

		/** A leader that has been healthy for a while has begun all that was due. */
		private void checkNothingIsOverdue() {
			if (leadership() == null || this.turn != null || this.world.second < this.turnEnds + 2
					|| this.world.second < this.lastFault + 2 || (this.failing && this.wakeUp != null)) {
				return;
			}
			JobRecord record = this.world.record;
			if (!this.world.cron) {
				assertThat(record.turn().plusSeconds(PERIOD + 1)).as("seed %d", this.world.seed).isAfter(now());
			}
			else if (this.world.mustCatchUp(this.owed)) {
				assertThat(record.turn()).as("seed %d", this.world.seed).isAfterOrEqualTo(this.owed);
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
		public @Nullable KvOwnership leadership() {
			return this.stopping ? null : this.leadership;
		}

		@Override
		public @Nullable KvEntry read() {
			return this.world.entry;
		}

		@Override
		public CompletableFuture<Long> write(KvOwnership fence, long revision, String value, Duration timeToLive) {
			if (this.world.chance(30)) {
				this.writing = true;
				for (int left = this.world.random.nextInt(4 * TIME_TO_LIVE); left > 0; left--) {
					this.world.step();
				}
				this.writing = false;
				this.lastFault = this.world.second;
			}
			long current = (this.world.entry != null) ? this.world.entry.modRevision() : 0;
			boolean applied = this.world.queue.containsKey(fence.token()) && revision == current
					&& !this.world.chance(30);
			if (applied) {
				this.world.store(value);
				this.world.silentLeaders.remove(fence.token());
			}
			this.failing = !applied || this.world.chance(30);
			return this.failing ? CompletableFuture.failedFuture(new IllegalStateException())
					: CompletableFuture.completedFuture(this.world.revision);
		}

		@Override
		public void wakeAt(Instant time) {
			this.wakeUp = time;
		}

	}

	private record Leadership(long token) implements KvOwnership {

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
