package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.UnsyncedDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RecordReaderTests {

	private static final int ENTRIES = 5_000;

	/** There are new segments all the time. */
	@Test
	@Tag("integration")
	void newestRecordIsReadWhileOthersAreAppended(@TempDir Path directory) throws Exception {
		ExecutorService threads = Executors.newSingleThreadExecutor();
		try (SegmentLog log = SegmentLog.open(new UnsyncedDisk(new FileDisk()), directory, 4 << 10, true);
				RecordReader<InternalRaftRequest> reader = log.reader(InternalRaftRequest.parser())) {
			LogFixture.append(log, 1);
			Future<?> appended = threads.submit(() -> {
				while (log.lastIndex() < ENTRIES) {
					LogFixture.append(log, 1);
				}
			});
			while (!appended.isDone()) {
				long index = log.lastIndex();
				assertThat(reader.read(index)).isEqualTo(LogFixture.request(index));
			}
			appended.get();
			for (long index : List.of(1L, 4_000L, 2L, (long) ENTRIES)) {
				assertThat(reader.read(index)).isEqualTo(LogFixture.request(index));
			}
		}
		finally {
			threads.shutdownNow();
		}
	}

	@Test
	void recordsAreReadInAnyOrderWithFewOpenFiles() {
		SimulatedDisk disk = LogFixture.newDisk();
		SplittableRandom random = new SplittableRandom(1);
		try (SegmentLog log = LogFixture.open(disk, true);
				RecordReader<InternalRaftRequest> reader = log.reader(InternalRaftRequest.parser())) {
			while (log.fileCount() < 20) {
				LogFixture.append(log, 3);
				long any = random.nextLong(1, log.lastIndex());
				for (long index : List.of(log.lastIndex(), any, any + 1, any + 1, any)) {
					assertThat(reader.read(index)).isEqualTo(LogFixture.request(index));
				}
				assertThat(disk.openFiles()).isLessThan(10);
			}
		}
		assertThat(disk.openFiles()).isZero();
	}

	/** An open file keeps its space after it was deleted. */
	@Test
	void filesOfTruncatedRecordsAreClosed() {
		SimulatedDisk disk = LogFixture.newDisk();
		SegmentLog log = LogFixture.open(disk, true);
		RecordReader<InternalRaftRequest> reader = log.reader(InternalRaftRequest.parser());
		while (log.fileCount() < 3) {
			LogFixture.append(log, 1);
			reader.read(log.lastIndex());
		}
		reader.truncateBefore(log.lastIndex());
		assertThat(disk.openFiles()).as("the last segment, to write and to read").isEqualTo(2);
	}

	@Test
	void recordThatIsDamagedAfterTheStartIsRefused() {
		SimulatedDisk disk = LogFixture.newDisk();
		SegmentLog log = LogFixture.open(disk, true);
		LogFixture.append(log, 1);
		Path segment = log.segmentOf(1);
		byte[] content = disk.content(segment);
		content[Frame.SECTOR + Frame.HEAD + 8] ^= 1;
		disk.damage(segment, content);
		assertThatThrownBy(() -> log.reader(InternalRaftRequest.parser()).read(1)).isInstanceOf(StorageException.class)
			.hasMessageContaining(segment + " is damaged at offset 512");
		log.close();
		assertThat(disk.openFiles()).isZero();
	}

}
