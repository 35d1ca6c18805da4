package dev.kvserver.server.internal.replication.log;

import java.util.List;
import java.util.SplittableRandom;

import dev.kvserver.server.Simulations;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.SimulatedCrash;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.testing.Share;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * A power failure, a kill or a disk error during every single disk call of seeded
 * histories. All acknowledged entries are recovered, and the recovered entries are a
 * prefix of the proposed ones.
 * <p>
 * In every second history, the log acknowledges entries before it syncs them. Then a
 * power failure may remove entries that were not synced, but no others, and a prefix
 * remains.
 */
class LogCrashTests {

	private static final int HISTORIES = 16;

	private int points;

	@Test
	void powerLossDuringEveryCallLosesNothingAcknowledged() {
		powerLossDuringEveryCallLosesNothingAcknowledged(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void powerLossDuringEveryCallLosesNothingAcknowledgedInFull() {
		powerLossDuringEveryCallLosesNothingAcknowledged(Share.FULL);
	}

	private void powerLossDuringEveryCallLosesNothingAcknowledged(Share share) {
		int histories = Simulations.run(share, HISTORIES, (seed) -> {
			int calls = callsOfAWholeRun(seed);
			for (int call = 1; call <= calls; call++) {
				History history = new History(seed);
				history.disk.crashAt(call);
				history.run();
				history.powerOff();
				history.restartAndCheck();
				history.run();
				history.powerOff();
				history.restartAndCheck();
				this.points++;
			}
		});
		assertThat(this.points).isGreaterThan(histories * 25);
	}

	@Test
	void powerLossDuringRecoveryLosesNothingAcknowledged() {
		powerLossDuringRecoveryLosesNothingAcknowledged(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void powerLossDuringRecoveryLosesNothingAcknowledgedInFull() {
		powerLossDuringRecoveryLosesNothingAcknowledged(Share.FULL);
	}

	private void powerLossDuringRecoveryLosesNothingAcknowledged(Share share) {
		int histories = Simulations.run(share, HISTORIES, (seed) -> {
			int calls = callsOfAWholeRun(seed);
			for (int point = 0; point < 40; point++) {
				History history = new History(seed);
				history.disk.crashAt(1 + history.random.nextInt(calls));
				history.run();
				history.powerOff();
				history.disk.crashAt(1 + history.random.nextInt(12));
				history.run();
				history.powerOff();
				history.restartAndCheck();
				this.points++;
			}
		});
		assertThat(this.points).isEqualTo(histories * 40);
	}

	@Test
	void recoveredEntriesSurviveALaterPowerLoss() {
		recoveredEntriesSurviveALaterPowerLoss(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void recoveredEntriesSurviveALaterPowerLossInFull() {
		recoveredEntriesSurviveALaterPowerLoss(Share.FULL);
	}

	private void recoveredEntriesSurviveALaterPowerLoss(Share share) {
		Simulations.run(share, HISTORIES, (seed) -> {
			int calls = callsOfAWholeRun(seed);
			for (int point = 0; point < 40; point++) {
				History history = new History(seed);
				int call = 1 + history.random.nextInt(calls);
				if (history.random.nextBoolean()) {
					history.disk.crashAt(call);
				}
				else {
					history.disk.failAt(call);
				}
				history.run();
				history.kill();
				history.restartAndCheck();
				history.powerOff();
				history.restartAndCheck();
			}
		});
	}

	@Test
	void failureOfAnyCallIsFinalAndLosesNothingAcknowledged() {
		failureOfAnyCallIsFinalAndLosesNothingAcknowledged(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void failureOfAnyCallIsFinalAndLosesNothingAcknowledgedInFull() {
		failureOfAnyCallIsFinalAndLosesNothingAcknowledged(Share.FULL);
	}

	private void failureOfAnyCallIsFinalAndLosesNothingAcknowledged(Share share) {
		Simulations.run(share, HISTORIES, (seed) -> {
			int calls = callsOfAWholeRun(seed);
			for (int call = 1; call <= calls; call++) {
				History history = new History(seed);
				history.disk.failAt(call);
				history.run();
				if (history.random.nextBoolean()) {
					history.powerOff();
				}
				else {
					history.kill();
				}
				history.restartAndCheck();
			}
		});
	}

	@Test
	void fullDiskLosesNothingAndTheLogContinuesOnceThereIsSpace() {
		Simulations.run(Share.FULL, HISTORIES, (seed) -> {
			for (int segments = 0; segments < 5; segments++) {
				History history = new History(seed);
				history.disk.fillUpAt(segments * LogFixture.SEGMENT_BYTES + history.random.nextInt(512));
				while (!history.failed) {
					history.run();
				}
				history.kill();
				long found = history.restartAndCheck();
				history.run();
				assertThat(history.acknowledged).isGreaterThanOrEqualTo(found);
				assertThat(history.failed).isFalse();
			}
		});
	}

	private static int callsOfAWholeRun(long seed) {
		History history = new History(seed);
		history.run();
		return history.disk.calls();
	}

	/** A log with its restarts, and the expected content. */
	private static final class History {

		private final long seed;

		private final SplittableRandom random;

		private SimulatedDisk disk = LogFixture.newDisk();

		private @Nullable SegmentLog log;

		private boolean created;

		private boolean failed;

		private final boolean syncedLater;

		private long acknowledged;

		private long synced;

		private long proposed;

		private long forgotten;

		private long term = 1;

		History(long seed) {
			this.seed = seed;
			this.random = new SplittableRandom(seed);
			this.syncedLater = seed % 2 == 1;
		}

		/**
		 * Opens the log unless it is open, and writes to it until a fixed number of steps
		 * is done or the disk fails.
		 */
		void run() {
			this.failed = false;
			try {
				SegmentLog log = (this.log != null) ? this.log : open(this.disk);
				for (int i = 0; i < 20; i++) {
					work(log);
				}
			}
			catch (StorageException ex) {
				this.failed = true;
				assertFailed();
			}
			catch (SimulatedCrash ex) {
				// The disk no longer works.
			}
		}

		private SegmentLog open(Disk disk) {
			SegmentLog opened = SegmentLog.open(disk, LogFixture.DIRECTORY, LogFixture.SEGMENT_BYTES, !this.created,
					this.syncedLater, this.forgotten);
			this.log = opened;
			this.created = true;
			return opened;
		}

		private void work(SegmentLog log) {
			List<LogEntry> batch = LogFixture.entries(log, 1 + this.random.nextInt(4));
			this.proposed = batch.get(batch.size() - 1).index();
			log.append(batch);
			this.acknowledged = this.proposed;
			if (this.syncedLater && this.random.nextInt(4) == 0) {
				log.sync();
			}
			this.synced = log.syncedIndex();
			if (this.random.nextInt(4) == 0) {
				log.prepare();
			}
			if (this.random.nextInt(8) == 0) {
				this.forgotten = this.random.nextLong(this.forgotten, this.acknowledged + 1);
				log.truncateBefore(this.forgotten + 1);
			}
		}

		private void assertFailed() {
			SegmentLog log = this.log;
			if (log != null && this.proposed > this.acknowledged) {
				List<LogEntry> batch = LogFixture.entries(log, 1);
				assertThatThrownBy(() -> log.append(batch)).isInstanceOf(StorageException.class)
					.hasMessageContaining("has failed");
			}
		}

		void powerOff() {
			this.disk = this.disk.afterPowerLoss(this.random);
			this.log = null;
			// Entries that the store holds durably are not lost with the log.
			this.acknowledged = Math.max(this.synced, this.forgotten);
		}

		void kill() {
			this.disk = this.disk.afterKill();
			this.log = null;
		}

		/**
		 * The recovered entries count as acknowledged from now on, since clients can read
		 * them.
		 */
		long restartAndCheck() {
			SegmentLog log = open(this.disk);
			long found = log.lastIndex();
			assertThat(found).as("seed %d", this.seed).isBetween(this.acknowledged, this.proposed);
			List<LogEntry> entries = LogFixture.replay(log, this.forgotten);
			assertThat(entries).as("seed %d", this.seed).hasSize((int) (found - this.forgotten));
			for (int i = 0; i < entries.size(); i++) {
				LogEntry entry = entries.get(i);
				assertThat(entry.index()).isEqualTo(this.forgotten + 1 + i);
				assertThat(entry.request()).isEqualTo(LogFixture.request(entry.index()));
			}
			assertThat(log.term()).as("seed %d", this.seed).isGreaterThan(this.term);
			this.term = log.term();
			this.acknowledged = found;
			this.synced = found;
			this.proposed = found;
			return found;
		}

	}

}
