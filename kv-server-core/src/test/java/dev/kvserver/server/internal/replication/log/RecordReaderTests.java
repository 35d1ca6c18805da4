package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.UnsyncedDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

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

}
