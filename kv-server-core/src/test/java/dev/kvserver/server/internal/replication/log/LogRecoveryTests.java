package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.SimulatedCrash;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a recovery leaves behind, and faults that seeded histories rarely combine. */
class LogRecoveryTests {

	private final SimulatedDisk disk = LogFixture.newDisk();

	/** After a failed sync, the kernel shows pages that it will never write. */
	@Test
	void entriesThatAreRecoveredAfterAFailedSyncSurviveAPowerLoss() {
		SegmentLog log = SegmentLog.open(this.disk, LogFixture.DIRECTORY, LogFixture.SEGMENT_BYTES, true, true, 0);
		for (int i = 0; i < 3; i++) {
			append(log, 700);
		}
		this.disk.failAt(this.disk.calls() + 1);
		assertThatThrownBy(log::sync).isInstanceOf(StorageException.class);
		SimulatedDisk restarted = this.disk.afterKill();
		assertThat(recover(restarted)).hasSize(3);
		assertEntriesAfterPowerLoss(restarted, 3, 3);
	}

	/** The first frame after a start says that all before it were synced. */
	@Test
	void powerLossDuringTheStartAfterAKillIsNotTakenForDamage() {
		for (int call = 1; call <= 16; call++) {
			SimulatedDisk first = LogFixture.newDisk();
			SegmentLog log = SegmentLog.open(first, LogFixture.DIRECTORY, LogFixture.SEGMENT_BYTES, true, true, 0);
			for (int i = 0; i < 3; i++) {
				append(log, 700);
			}
			SimulatedDisk second = first.afterKill();
			second.crashAt(call);
			assertEntriesAfterPowerLoss(second, writeUntilCrash(second, 0), 3);
		}
	}

	@Test
	void killAtAnyCallAndPowerLossAtAnyLaterOneLoseNothingAcknowledged() {
		writeUntilCrash(this.disk, 0);
		for (int kill = 1; kill <= this.disk.calls(); kill++) {
			for (int powerLoss = 1; powerLoss <= this.disk.calls(); powerLoss++) {
				SimulatedDisk first = LogFixture.newDisk();
				first.crashAt(kill);
				int acknowledged = writeUntilCrash(first, 0);
				SimulatedDisk second = first.afterKill();
				second.crashAt(powerLoss);
				acknowledged = writeUntilCrash(second, acknowledged);
				assertEntriesAfterPowerLoss(second, acknowledged, acknowledged + 1);
			}
		}
	}

	/** Fills more than a segment, and returns the last index that clients have seen. */
	private static int writeUntilCrash(SimulatedDisk disk, int seenBefore) {
		int seen = seenBefore;
		try {
			SegmentLog log = open(disk);
			for (seen = (int) log.lastIndex(); seen < 3; seen++) {
				append(log, 2_600);
			}
			return seen;
		}
		catch (SimulatedCrash ex) {
			return seen;
		}
	}

	@Test
	void largeEntryThatLacksItsEndIsRemoved() {
		SegmentLog log = SegmentLog.open(this.disk, LogFixture.DIRECTORY, 1 << 20, true);
		append(log, 300_000);
		append(log, 100_000);
		Path segment = log.segmentOf(2);
		this.disk.damage(segment, Arrays.copyOf(this.disk.content(segment), 350_000));
		assertThat(recover(this.disk)).hasSize(1);
	}

	/** A write that has ended within the head cannot have left anything behind it. */
	@ParameterizedTest
	@CsvSource({ "100, 0, 48", "100, 2, 48", "400, 2, 256", "700, 2, 512", "700, 20, 512" })
	void lastFrameWithZerosInItsHeadAndDataBehindThemIsRefused(int valueBytes, int from, int to) {
		SegmentLog log = open(this.disk);
		append(log, valueBytes);
		Path segment = log.segmentOf(1);
		byte[] content = this.disk.content(segment);
		Arrays.fill(content, Frame.SECTOR + from, Frame.SECTOR + to, (byte) 0);
		this.disk.damage(segment, content);
		assertThatThrownBy(() -> open(this.disk)).isInstanceOf(StorageException.class)
			.hasMessageContaining(segment + " is damaged at offset 512");
	}

	/** The size decides when the log is shortened. */
	@Test
	void sizeOfTheLogIncludesWhatWasWrittenBeforeTheRestart() {
		SegmentLog log = writeThreeSegments();
		assertThat(open(this.disk).appendedBytes()).isEqualTo(log.appendedBytes() + Frame.lengthWith(0));
	}

	@Test
	void noFileStaysOpenWhetherTheLogIsAcceptedOrRefused() {
		Path last = writeThreeSegments().segmentOf(3);
		open(this.disk).close();
		assertThat(this.disk.openFiles()).isZero();
		this.disk.damage(last, new byte[1]);
		assertThatThrownBy(() -> open(this.disk)).isInstanceOf(StorageException.class);
		assertThat(this.disk.openFiles()).isZero();
	}

	private SegmentLog writeThreeSegments() {
		try (SegmentLog log = open(this.disk)) {
			while (log.fileCount() < 3) {
				append(log, 5_000);
			}
			return log;
		}
	}

	private static void assertEntriesAfterPowerLoss(SimulatedDisk disk, int least, int most) {
		for (int seed = 0; seed < 8; seed++) {
			assertThat(recover(disk.afterPowerLoss(new SplittableRandom(seed)))).hasSizeBetween(least, most);
		}
	}

	private static List<LogEntry> recover(SimulatedDisk disk) {
		return LogFixture.replay(open(disk), 0);
	}

	private static SegmentLog open(SimulatedDisk disk) {
		return LogFixture.open(disk, LogRecovery.segments(disk, LogFixture.DIRECTORY).isEmpty());
	}

	private static void append(SegmentLog log, int valueBytes) {
		InternalRaftRequest request = InternalRaftRequest.newBuilder()
			.setPut(PutRequest.newBuilder().setValue(ByteString.copyFromUtf8("v".repeat(valueBytes))))
			.build();
		log.append(List.of(new LogEntry(log.lastIndex() + 1, log.term(), request, null)));
	}

}
