package dev.kvserver.server.internal.replication.log;

import java.util.List;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class LogRetentionTests {

	private static final int FLUSH_AFTER = 40 << 10;

	private final SimulatedDisk disk = LogFixture.newDisk();

	private final SimulatedStorage storage = new SimulatedStorage();

	private SegmentLog log;

	private LogRetention retention;

	private long stored;

	@BeforeEach
	void open() {
		this.log = LogFixture.open(this.disk, true);
		this.retention = retention(this.log, FLUSH_AFTER, KvServerOptions.builder().build());
	}

	private LogRetention retention(SegmentLog log, long flushAfterBytes, KvServerOptions policy) {
		return new LogRetention(log, this.storage, () -> this.stored, flushAfterBytes, policy);
	}

	@Test
	void nothingIsFlushedBeforeEnoughWasAppended() throws Exception {
		appendAndStore(1);
		assertThat(this.retention.doWork()).isZero();
		assertThat(this.storage.unflushedCount()).isEqualTo(1);
	}

	@Test
	void storeIsFlushedAndTheLogIsTruncated() throws Exception {
		appendAndStore(100);
		int segments = segments();
		assertThat(this.retention.doWork()).isEqualTo(1);
		assertThat(this.storage.unflushedCount()).isZero();
		assertThat(segments()).isLessThan(segments);
		assertThat(this.retention.doWork()).isZero();
		this.log.close();
		assertThat(LogFixture.replay(LogFixture.open(this.disk, false), 100)).isEmpty();
	}

	/** The previous flush can have been anywhere in a file. */
	@Test
	void fullFileIsDeletedBeforeTheNextOneIsPrepared() {
		LogRetention perFile = retention(this.log, LogFixture.SEGMENT_BYTES, KvServerOptions.builder().build());
		for (int i = 0; i < 200; i++) {
			appendAndStore(1);
			perFile.doWork();
			assertThat(segments()).isOne();
		}
	}

	@Test
	void entriesThatAreNotStoredStayInTheLog() throws Exception {
		appendAndStore(50);
		LogFixture.append(this.log, 50);
		assertThat(this.retention.doWork()).isEqualTo(1);
		this.log.close();
		assertThat(LogFixture.replay(LogFixture.open(this.disk, false), 50)).hasSize(50);
	}

	@Test
	void logFoundAtTheStartCounts() throws Exception {
		appendAndStore(100);
		this.log.close();
		SegmentLog restarted = LogFixture.open(this.disk, false);
		assertThat(retention(restarted, FLUSH_AFTER, KvServerOptions.builder().build()).doWork()).isEqualTo(1);
	}

	@Test
	void storeIsFlushedAfterANumberOfEntries() {
		LogRetention limited = retention(this.log, Long.MAX_VALUE,
				KvServerOptions.builder().maxLogEntries(10).maxLogFiles(0).build());
		for (int i = 0; i < 3; i++) {
			appendAndStore(9);
			assertThat(limited.doWork()).isZero();
			appendAndStore(1);
			assertThat(limited.doWork()).isEqualTo(1);
			assertThat(this.storage.unflushedCount()).isZero();
		}
	}

	@Test
	void storeIsFlushedWhenTheLogHasMoreFilesThanAllowed() {
		LogRetention limited = retention(this.log, Long.MAX_VALUE,
				KvServerOptions.builder().maxLogEntries(0).maxLogFiles(2).build());
		while (segments() <= 2) {
			assertThat(limited.doWork()).isZero();
			appendAndStore(1);
		}
		assertThat(limited.doWork()).isEqualTo(1);
		assertThat(this.storage.unflushedCount()).isZero();
		assertThat(segments()).isOne();
	}

	/** Otherwise, the store would be flushed continuously. */
	@Test
	void filesThatAreStillNeededDoNotCauseFlushes() {
		LogRetention limited = retention(this.log, Long.MAX_VALUE,
				KvServerOptions.builder().maxLogEntries(0).maxLogFiles(1).build());
		LogFixture.append(this.log, 50);
		assertThat(segments()).isGreaterThan(1);
		assertThat(limited.doWork()).isZero();
	}

	@Test
	void failedFlushEndsTheLoopAndDeletesNothing() {
		appendAndStore(100);
		int segments = segments();
		StorageException failure = new StorageException("no space", null);
		this.storage.failWith(failure);
		assertThatThrownBy(this.retention::doWork).isSameAs(failure);
		assertThat(segments()).isEqualTo(segments);
	}

	@Test
	void nextSegmentIsPreparedBeforeItIsNeeded() throws Exception {
		LogFixture.append(this.log, 1);
		this.retention.doWork();
		assertThat(this.disk.list(LogFixture.DIRECTORY)).extracting((path) -> path.getFileName().toString())
			.contains("spare.tmp");
	}

	@Test
	void failureToPrepareASegmentIsRetried() throws Exception {
		LogFixture.append(this.log, 1);
		this.disk.fillUpAt(LogFixture.SEGMENT_BYTES + 1_000);
		long idle = this.retention.idleNanos();
		assertThat(this.retention.doWork()).isZero();
		assertThat(this.retention.idleNanos()).isGreaterThan(idle);
		LogFixture.append(this.log, 1);
		this.disk.fillUpAt(Long.MAX_VALUE);
		assertThat(this.retention.doWork()).isZero();
		assertThat(this.retention.idleNanos()).isEqualTo(idle);
	}

	private int segments() {
		return LogRecovery.segments(this.disk, LogFixture.DIRECTORY).size();
	}

	private void appendAndStore(int count) {
		for (int i = 0; i < count; i++) {
			List<LogEntry> entries = LogFixture.entries(this.log, 1);
			this.log.append(entries);
			this.stored = entries.get(0).index();
			try (WriteBatch batch = this.storage.newBatch()) {
				batch.put(Bucket.META, new byte[] { 1 }, new byte[] { 2 });
				this.storage.write(batch);
			}
		}
	}

}
