package dev.kvserver.spring.boot.internal.listener;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.ByteString;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.lease.KvOwnership;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** When a position is saved, by a timer that the test controls. */
class PositionTrackerTests extends ListenerInstances {

	private final ManualTimer timer = new ManualTimer();

	private final KvOwnership leadership = new KvLocks(this.client, "locks/", Duration.ofHours(1)).acquireAsync("lead")
		.join();

	private final StoredPosition stored = new StoredPosition(ClientInternals.of(this.client).reader(),
			ClientInternals.of(this.client).writer(), ByteString.copyFromUtf8(POSITION), 0);

	private final PositionTracker tracker = new PositionTracker(this.stored, this.stored.readOrBegin().join(),
			this.leadership, this.timer);

	@Test
	void manyChangesShareOneSaveAfterASecond() {
		long last = 0;
		for (int i = 0; i < 10; i++) {
			last = put("orders/" + i, "new");
			this.tracker.handledBefore(last + 1);
		}
		assertThat(this.timer.delays()).containsExactly(Duration.ofSeconds(1));
		assertThat(position()).isZero();
		runTimer();
		assertThat(position()).isEqualTo(last + 1);
		assertThat(this.timer.delays()).isEmpty();
	}

	@Test
	void idlePositionWaitsForAMinuteUnlessAChangeFollows() {
		this.tracker.idleBefore(put("other", "") + 1);
		this.tracker.idleBefore(put("other", "") + 1);
		assertThat(this.timer.delays()).containsExactly(Duration.ofMinutes(1));
		this.tracker.handledBefore(put("orders/1", "new") + 1);
		assertThat(this.timer.delays()).containsExactly(Duration.ofSeconds(1));
	}

	@Test
	void positionsCauseNoFurtherSave() {
		long handled = put("orders/1", "new");
		this.tracker.handledBefore(handled + 1);
		runTimer();
		// The notification that follows only reports the save itself.
		this.tracker.idleBefore(handled + 2);
		this.tracker.skip(put("leaders/%listeners/shop/another", "7"));
		assertThat(this.timer.delays()).isEmpty();
	}

	@Test
	void formerLeaderThatHasNotNoticedItsLossSavesNothing() {
		this.tracker.handledBefore(put("orders/1", "new") + 1);
		this.leadership.close();
		await().until(() -> this.client.getAll("locks/").isEmpty());
		this.stored.write(this.tracker.position(), this.leadership).join();
		assertThat(position()).isZero();
	}

	private void runTimer() {
		this.timer.runAll();
		await("the save").until(this.tracker::flush);
	}

	private static final class ManualTimer implements KvTimer {

		private final Map<Runnable, Duration> tasks = new ConcurrentHashMap<>();

		List<Duration> delays() {
			return List.copyOf(this.tasks.values());
		}

		void runAll() {
			List.copyOf(this.tasks.keySet()).forEach(Runnable::run);
		}

		@Override
		public Runnable schedule(Runnable task, Duration delay) {
			this.tasks.put(task, delay);
			return () -> this.tasks.remove(task);
		}

		@Override
		public long nanoTime() {
			return 0;
		}

		@Override
		public Instant now() {
			return Instant.EPOCH;
		}

	}

}
