package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Distinguishes damage from loss in a log that acknowledges entries before it syncs them.
 * Its first segment has a frame without entries in sector 1, followed by one frame of
 * three sectors for each entry.
 */
class LogSyncedLaterTests {

	private static final int SECTOR = 512;

	private static final int SEGMENT = 16 << 10;

	private static final int FRAME = 3 * SECTOR;

	private final SimulatedDisk disk = LogFixture.newDisk();

	@Test
	void appendsAreDurableWhenTheLogIsSynced() {
		SegmentLog log = open(true, 0);
		int forces = this.disk.forces();
		append(log, 3);
		assertThat(this.disk.forces()).isEqualTo(forces);
		assertThat(log.syncedIndex()).isZero();
		log.sync();
		log.sync();
		assertThat(this.disk.forces()).isEqualTo(forces + 1);
		assertThat(log.syncedIndex()).isEqualTo(3);
		append(log, 1);
		log.close();
		assertThat(this.disk.forces()).isEqualTo(forces + 2);
	}

	@Test
	void sectorLostBeforeTheSyncEndsTheLogThere() {
		append(open(true, 0), 3);
		damage(2, SECTOR, SECTOR, false);
		SegmentLog log = open(false, 0);
		assertThat(LogFixture.replay(log, 0)).hasSize(1);
		append(log, 3);
		log.sync();
		assertThat(LogFixture.replay(open(false, 0), 0)).hasSize(4);
	}

	@Test
	void sectorLostAfterTheSyncIsDamage() {
		SegmentLog log = open(true, 0);
		append(log, 3);
		log.sync();
		append(log, 1);
		damage(2, SECTOR, SECTOR, false);
		assertRefused(2);
	}

	@Test
	void changedByteIsDamage() {
		append(open(true, 0), 3);
		damage(2, SECTOR + 7, 1, true);
		assertRefused(2);
	}

	@Test
	void logContinuesAfterTheIndexOfTheStore() {
		append(open(true, 0), 3);
		damage(2, 0, FRAME, false);
		SegmentLog log = open(false, 3);
		assertThat(log.lastIndex()).isEqualTo(3);
		assertThat(LogFixture.replay(log, 3)).isEmpty();
		append(log, 1);
		log.sync();
		SegmentLog again = open(false, 3);
		assertThat(LogFixture.replay(again, 3)).extracting(LogEntry::index).containsExactly(4L);
		assertThatThrownBy(() -> LogFixture.replay(again, 2)).isInstanceOf(StorageException.class)
			.hasMessageContaining("begins at index 4");
	}

	@Test
	void logThatSyncsEachAppendMustNotEndBeforeTheStore() {
		SegmentLog log = SegmentLog.open(this.disk, LogFixture.DIRECTORY, SEGMENT, true);
		append(log, 1);
		SegmentLog again = open(false, 3);
		assertThatThrownBy(() -> LogFixture.replay(again, 3)).isInstanceOf(StorageException.class)
			.hasMessageContaining("ends at index 1, but the store has applied index 3");
	}

	private SegmentLog open(boolean fresh, long storedIndex) {
		return SegmentLog.open(this.disk, LogFixture.DIRECTORY, SEGMENT, fresh, true, storedIndex);
	}

	private static void append(SegmentLog log, int count) {
		for (int i = 0; i < count; i++) {
			byte[] value = new byte[2 * SECTOR];
			Arrays.fill(value, (byte) 1);
			InternalRaftRequest request = InternalRaftRequest.newBuilder()
				.setPut(PutRequest.newBuilder().setValue(ByteString.copyFrom(value)))
				.build();
			log.append(List.of(new LogEntry(log.lastIndex() + 1, log.term(), request, null)));
		}
	}

	/** Zeroes or changes bytes in the frame of an entry. */
	private void damage(int entry, int offset, int length, boolean changed) {
		Path segment = segment();
		byte[] content = this.disk.content(segment);
		int from = start(entry) + offset;
		Arrays.fill(content, from, from + length, (byte) (changed ? 2 : 0));
		this.disk.damage(segment, content);
	}

	private static int start(int entry) {
		return 2 * SECTOR + (entry - 1) * FRAME;
	}

	private Path segment() {
		return LogRecovery.segments(this.disk, LogFixture.DIRECTORY).get(0);
	}

	private void assertRefused(int entry) {
		assertThatThrownBy(() -> open(false, 0)).isInstanceOf(StorageException.class)
			.hasMessageContaining(segment() + " is damaged at offset " + start(entry));
	}

}
