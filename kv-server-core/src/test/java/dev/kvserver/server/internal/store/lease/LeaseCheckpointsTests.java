package dev.kvserver.server.internal.store.lease;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.loop.ManualClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs lessor, lease thread and log on the test's thread, with restarts in between. */
class LeaseCheckpointsTests {

	private static final Duration INTERVAL = Duration.ofSeconds(LeaseCheckpoints.INTERVAL_SECONDS);

	private final MemoryStorage storage = new MemoryStorage();

	private final ManualClock clock = new ManualClock(7);

	/** Entries that are logged and not applied. */
	private final Deque<Entry> log = new ArrayDeque<>();

	/** The outcomes of late renewals: TTLs and failures. */
	private final List<Object> late = new ArrayList<>();

	private Lessor lessor = new Lessor(2, true);

	private LeaseCheckpoints checkpoints = start(true);

	private LeaseCheckpoints start(boolean wanted) {
		return new LeaseCheckpoints(this.lessor, this.clock,
				(ids, seconds, outcome) -> this.log.add(new Entry(ids, seconds.clone(), outcome)), wanted,
				LeaseCheckpoints.INTERVAL_SECONDS);
	}

	@Test
	void leaseHasItsRemainingTimeAfterARestart() {
		grant(1, 1_000);
		pass(INTERVAL);
		applyAll();
		restart(true);
		assertThat(remainingSeconds(1)).isEqualTo(700);
		assertThat(lease(1).ttlSeconds()).isEqualTo(1_000);
		pass(INTERVAL);
		applyAll();
		restart(true);
		assertThat(remainingSeconds(1)).isEqualTo(400);
	}

	@Test
	void leasesRunDownAlthoughTheServerNeverRunsForAnInterval() {
		long ofValues = DeadlineLeases.id(Instant.parse("2030-01-01T00:00:00Z"), 0);
		grant(1, 1_000);
		grant(ofValues, 200);
		for (int start = 0; start < 2; start++) {
			for (int second = 0; second < 80; second++) {
				pass(Duration.ofSeconds(1));
				applyAll();
			}
			restart(true);
		}
		// The last round was after 10 + 20 + 40 seconds each time.
		assertThat(remainingSeconds(1)).isEqualTo(860);
		assertThat(remainingSeconds(ofValues)).isEqualTo(60);
	}

	@Test
	void pausesGrowToTheIntervalAndAreShortAgainForANewLeader() {
		grant(1, 10_000);
		List<Integer> rounds = new ArrayList<>();
		for (int second = 1; second <= 1_020; second++) {
			pass(Duration.ofSeconds(1));
			if (!this.log.isEmpty()) {
				rounds.add(second);
				applyAll();
			}
			if (second == 1_000) {
				this.checkpoints.lead();
			}
		}
		assertThat(rounds).containsExactly(10, 30, 70, 150, 310, 610, 910, 1_010);
	}

	@Test
	void shortOrJustRenewedLeasesHaveNoCheckpoint() {
		grant(1, LeaseCheckpoints.INTERVAL_SECONDS);
		grant(2, 1_000);
		this.clock.advance(INTERVAL);
		assertThat(renew(2)).isEqualTo(1_000);
		turn();
		assertThat(this.log).isEmpty();
	}

	@Test
	void entriesAreLimitedAndProposedOneByOne() {
		for (int id = 1; id <= 2_500; id++) {
			grant(id, 1_000);
		}
		pass(INTERVAL);
		List<Integer> sizes = new ArrayList<>();
		while (!this.log.isEmpty()) {
			assertThat(this.log).hasSize(1);
			sizes.add(this.log.element().ids.length);
			applyOne();
			turn();
		}
		assertThat(sizes).containsExactly(1_000, 1_000, 500);
	}

	@Test
	void renewalCompletesWhenTheCheckpointIsReset() {
		grant(1, 1_000);
		pass(INTERVAL);
		applyAll();
		assertThat(renew(1)).isEqualTo(Lessor.LATER);
		turn();
		assertThat(this.late).isEmpty();
		applyAll();
		assertThat(this.late).containsExactly(1_000L);
		assertThat(renew(1)).isEqualTo(1_000);
		restart(true);
		assertThat(remainingSeconds(1)).isEqualTo(1_000);
	}

	@Test
	void pendingCheckpointIsResetAfterwards() {
		grant(1, 1_000);
		pass(INTERVAL);
		assertThat(this.log).hasSize(1);
		assertThat(renew(1)).isEqualTo(Lessor.LATER);
		turn();
		applyOne();
		assertThat(this.late).isEmpty();
		applyAll();
		assertThat(this.late).containsExactly(1_000L);
		restart(true);
		assertThat(remainingSeconds(1)).isEqualTo(1_000);
	}

	@Test
	void renewalWithUnknownOutcomeFails() {
		grant(1, 1_000);
		pass(INTERVAL);
		applyAll();
		renew(1);
		turn();
		requireNonNull(this.log.poll()).outcome.accept(EtcdError.TOO_MANY_REQUESTS.exception());
		renew(1);
		this.checkpoints.onClose();
		assertThat(this.late).hasSize(2);
		renew(1);
		assertThat(this.late).containsExactly(EtcdError.TOO_MANY_REQUESTS.exception(), EtcdError.STOPPED.exception(),
				EtcdError.STOPPED.exception());
	}

	@Test
	void leaseRevokedBeforeItsRenewalCompletesIsReportedAsRemoved() {
		grant(1, 1_000);
		pass(INTERVAL);
		applyAll();
		renew(1);
		turn();
		WriteBatch batch = this.storage.newBatch();
		this.lessor.revoke(1, batch);
		publish(batch);
		applyAll();
		assertThat(this.late).containsExactly(0L);
	}

	@Test
	void existingCheckpointsAreUsedIfTheyAreDisabled() {
		grant(1, 1_000);
		pass(INTERVAL);
		applyAll();
		restart(false);
		assertThat(remainingSeconds(1)).isEqualTo(700);
		pass(INTERVAL);
		assertThat(this.log).isEmpty();
		assertThat(renew(1)).isEqualTo(Lessor.LATER);
		turn();
		applyAll();
		restart(false);
		assertThat(remainingSeconds(1)).isEqualTo(1_000);
	}

	@Test
	void storedCheckpointsAreResetEvenIfNewOnesAreNotStored() {
		grant(1, 1_000);
		grant(2, 1_000);
		pass(INTERVAL);
		applyAll();
		this.lessor = new Lessor(2, false);
		restarted(true);
		renew(1);
		turn();
		pass(Duration.ofSeconds(100));
		applyAll();
		pass(INTERVAL);
		applyAll();
		restart(true);
		assertThat(remainingSeconds(1)).isEqualTo(1_000);
		assertThat(remainingSeconds(2)).isEqualTo(700);
	}

	@Test
	void threadSleepsUntilARoundIsDueOrItIsNeeded() {
		grant(1, 1_000);
		AtomicInteger wakeUps = new AtomicInteger();
		this.lessor.onChange(wakeUps::incrementAndGet);
		pass(Duration.ofNanos(this.checkpoints.idleNanos() - 1));
		assertThat(this.log).isEmpty();
		pass(Duration.ofNanos(1));
		assertThat(this.checkpoints.idleNanos()).isEqualTo(Long.MAX_VALUE);
		applyOne();
		assertThat(wakeUps).hasValue(1);
		renew(1);
		assertThat(wakeUps).hasValue(2);
	}

	@Test
	void shortLeaseOnlyRunsDownOverRestartsIfThoseAreCovered() {
		grant(1, LeaseCheckpoints.INTERVAL_SECONDS);
		pass(Duration.ofSeconds(100));
		assertThat(this.log).isEmpty();
		this.checkpoints.coverShortLeases();
		pass(Duration.ofSeconds(100));
		applyAll();
		restart(true);
		assertThat(remainingSeconds(1)).isEqualTo(100);
	}

	@Test
	void checkpointThatIsAppliedAfterItsTimeoutDoesNotUndoARenewal() {
		grant(1, 1_000);
		pass(INTERVAL);
		Entry delayed = this.log.remove();
		delayed.outcome.accept(EtcdError.TIMEOUT.exception());
		this.log.add(new Entry(delayed.ids, delayed.seconds, (failure) -> {
		}));
		renew(1);
		turn();
		applyAll();
		assertThat(renew(1)).as("a later renewal, which needs no entry").isEqualTo(1_000);
		restart(true);
		assertThat(remainingSeconds(1)).isEqualTo(1_000);
	}

	private void grant(long id, long ttlSeconds) {
		WriteBatch batch = this.storage.newBatch();
		this.lessor.grant(id, ttlSeconds, batch);
		publish(batch);
	}

	private void publish(WriteBatch batch) {
		this.storage.write(batch);
		this.lessor.publish();
		startTimes();
	}

	/** Starts new leases, as the lease thread does. */
	private void startTimes() {
		LeaseChanges changes = this.lessor.pollChanges();
		while (changes != null) {
			changes.granted().forEach((lease) -> lease.start(this.clock.nanoTime()));
			changes = this.lessor.pollChanges();
		}
	}

	private void restart(boolean wanted) {
		this.lessor = new Lessor(2, true);
		restarted(wanted);
	}

	private void restarted(boolean wanted) {
		this.log.clear();
		this.lessor.load(this.storage);
		this.lessor.publish();
		startTimes();
		this.checkpoints = start(wanted);
	}

	private void pass(Duration time) {
		this.clock.advance(time);
		turn();
	}

	private void turn() {
		for (int turns = 0; this.checkpoints.doWork() > 0; turns++) {
			assertThat(turns).as("turns without a rest").isLessThan(1_000);
		}
	}

	private void applyAll() {
		while (!this.log.isEmpty()) {
			applyOne();
		}
	}

	private void applyOne() {
		Entry entry = requireNonNull(this.log.poll());
		WriteBatch batch = this.storage.newBatch();
		for (int i = 0; i < entry.ids.length; i++) {
			this.lessor.checkpoint(entry.ids[i], entry.seconds[i], batch);
		}
		publish(batch);
		entry.outcome.accept(null);
	}

	private long renew(long id) {
		return this.lessor.renew(id, this.clock.nanoTime(),
				(ttl, failure) -> this.late.add((failure != null) ? failure : ttl));
	}

	private Lease lease(long id) {
		return requireNonNull(this.lessor.find(id));
	}

	private long remainingSeconds(long id) {
		return TimeUnit.NANOSECONDS.toSeconds(lease(id).remainingNanos(this.clock.nanoTime()));
	}

	/** A proposal. */
	private static final class Entry {

		private final long[] ids;

		private final long[] seconds;

		private final Consumer<@Nullable Throwable> outcome;

		Entry(long[] ids, long[] seconds, Consumer<@Nullable Throwable> outcome) {
			this.ids = ids;
			this.seconds = seconds;
			this.outcome = outcome;
		}

	}

}
