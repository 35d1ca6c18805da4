package dev.kvserver.server.internal.replication.log;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.support.metrics.LogMetrics;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class LogLoopTests {

	private final CountingLog log = new CountingLog();

	private final List<List<LogEntry>> committed = new ArrayList<>();

	private int wakeUps;

	@Test
	void allWaitingProposalsAreOneBatchWithOneSync() throws Exception {
		LogLoop loop = loop(LogLimits.DEFAULTS);
		List<Outcome> outcomes = propose(loop, 100);
		assertThat(loop.doWork()).isEqualTo(100);
		assertThat(this.log.appends).isEqualTo(1);
		assertThat(this.committed).hasSize(1);
		assertThat(loop.doWork()).isZero();
		assertThat(this.log.appends).isEqualTo(1);
		assertThat(outcomes).allMatch(Outcome::isOpen);
	}

	@Test
	void entriesAreInTheOrderOfTheirProposalsWithoutGaps() throws Exception {
		LogLoop loop = loop(LogLimits.DEFAULTS);
		propose(loop, 3);
		loop.doWork();
		propose(loop, 2);
		loop.doWork();
		List<LogEntry> entries = this.committed.stream().flatMap(List::stream).toList();
		assertThat(entries).extracting(LogEntry::index).containsExactly(1L, 2L, 3L, 4L, 5L);
		assertThat(entries).extracting(LogEntry::term).containsOnly(Log.FIRST_TERM);
		assertThat(entries).extracting((entry) -> entry.request().getPut().getKey().toStringUtf8())
			.containsExactly("0", "1", "2", "0", "1");
		assertThat(loop.committedIndex()).isEqualTo(5);
	}

	@Test
	void proposingWakesTheThread() {
		LogLoop loop = loop(LogLimits.DEFAULTS);
		propose(loop, 3);
		assertThat(this.wakeUps).isEqualTo(3);
	}

	@Test
	void batchIsLimitedAndTheRestFollows() throws Exception {
		int size = put("0").getSerializedSize();
		LogLoop loop = loop(new LogLimits(1_000, 100_000, 2 * size, EntryLevels::isKnown));
		propose(loop, 5);
		assertThat(loop.doWork()).isEqualTo(2);
		propose(loop, 1);
		assertThat(loop.doWork()).isEqualTo(2);
		assertThat(loop.doWork()).isEqualTo(1);
		assertThat(loop.doWork()).isEqualTo(1);
		assertThat(loop.committedIndex()).isEqualTo(6);
	}

	@Test
	void requestAtTheLimitPassesAndOneByteMoreIsRefused() throws Exception {
		InternalRaftRequest request = put("key");
		int size = request.getSerializedSize();
		assertThat(propose(loop(LogLimits.DEFAULTS.withMaxRequestBytes(size)), request).isOpen()).isTrue();
		assertThat(propose(loop(LogLimits.DEFAULTS.withMaxRequestBytes(size - 1)), request).failure)
			.isSameAs(EtcdError.REQUEST_TOO_LARGE.exception());
	}

	@Test
	void fullQueueRejectsProposals() throws Exception {
		long memory = Proposal.OBJECT_BYTES + put("0").getSerializedSize();
		LogLoop loop = loop(new LogLimits(1_000, 2 * memory, 100_000, EntryLevels::isKnown));
		List<Outcome> outcomes = propose(loop, 3);
		assertThat(outcomes).extracting(Outcome::isOpen).containsExactly(true, true, false);
		assertThat(outcomes.get(2).failure).isSameAs(EtcdError.TOO_MANY_REQUESTS.exception());
		assertThat(loop.doWork()).isEqualTo(2);
		assertThat(propose(loop, put("0")).isOpen()).isTrue();
	}

	@Test
	void queueIsFullUntilEarlierProposalsAreLogged() throws Exception {
		int size = put("0").getSerializedSize();
		LogLoop loop = loop(new LogLimits(1_000, 3 * (Proposal.OBJECT_BYTES + size), size, EntryLevels::isKnown));
		propose(loop, 3);
		assertThat(loop.doWork()).isOne();
		assertThat(propose(loop, 2)).extracting(Outcome::isOpen).containsExactly(true, false);
		assertThat(loop.doWork() + loop.doWork()).isEqualTo(2);
		assertThat(propose(loop, 3)).extracting(Outcome::isOpen).containsExactly(true, true, false);
	}

	@Test
	void failedAppendRejectsItsBatchAndWaitingAndLaterProposals() {
		int size = put("0").getSerializedSize();
		LogLoop loop = loop(new LogLimits(1_000, 100_000, 2 * size, EntryLevels::isKnown));
		List<Outcome> outcomes = propose(loop, 4);
		this.log.failure = new StorageException("sync of log failed", null);
		assertThatThrownBy(loop::doWork).isSameAs(this.log.failure);
		outcomes.add(propose(loop, put("later")));
		assertThat(outcomes).extracting((outcome) -> outcome.failure).containsOnly(EtcdError.STOPPED.exception());
		assertThat(this.committed).isEmpty();
		assertThat(loop.committedIndex()).isZero();
	}

	@Test
	void proposalsAreRejectedIfMemoryRunsOutWhileABatchIsBuilt() {
		LogLoop loop = loop(LogLimits.DEFAULTS);
		List<Outcome> outcomes = propose(loop, 3);
		this.log.memoryIsExhausted = true;
		assertThatThrownBy(loop::doWork).isInstanceOf(OutOfMemoryError.class);
		loop.onClose();
		assertThat(outcomes).extracting((outcome) -> outcome.failure).containsOnly(EtcdError.STOPPED.exception());
	}

	@Test
	void failedSinkCompletesItsBatchAndTheRestIsRejected() {
		int size = put("0").getSerializedSize();
		LogLoop loop = new LogLoop(this.log, (batch) -> {
			throw new IllegalStateException("apply failed");
		}, new LogLimits(1_000, 100_000, size, EntryLevels::isKnown));
		List<Outcome> outcomes = propose(loop, 2);
		assertThatThrownBy(loop::doWork).hasMessage("apply failed");
		assertThat(outcomes.get(0).isOpen()).isTrue();
		assertThat(outcomes.get(1).failure).isSameAs(EtcdError.STOPPED.exception());
		assertThat(propose(loop, put("later")).failure).isSameAs(EtcdError.STOPPED.exception());
	}

	@Test
	void closingRejectsWaitingAndLaterProposals() throws Exception {
		LogLoop loop = loop(LogLimits.DEFAULTS);
		List<Outcome> outcomes = propose(loop, 2);
		loop.onClose();
		outcomes.add(propose(loop, put("later")));
		assertThat(outcomes).extracting((outcome) -> outcome.failure).containsOnly(EtcdError.STOPPED.exception());
		assertThat(loop.doWork()).isZero();
		loop.onClose();
	}

	private LogLoop loop(LogLimits limits) {
		LogLoop loop = new LogLoop(this.log, this.committed::add, limits);
		loop.onProposed(() -> this.wakeUps++);
		return loop;
	}

	private static List<Outcome> propose(LogLoop loop, int count) {
		List<Outcome> outcomes = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			outcomes.add(propose(loop, put(Integer.toString(i))));
		}
		return outcomes;
	}

	private static Outcome propose(LogLoop loop, InternalRaftRequest request) {
		Outcome outcome = new Outcome();
		loop.propose(request, outcome);
		return outcome;
	}

	private static InternalRaftRequest put(String key) {
		return InternalRaftRequest.newBuilder()
			.setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
			.build();
	}

	/** Records the outcome, and checks that there is only one. */
	private static final class Outcome implements Completion {

		private @Nullable Throwable failure;

		private boolean completed;

		boolean isOpen() {
			return !this.completed;
		}

		@Override
		public void done(Message response) {
			throw new AssertionError("no entry is applied");
		}

		@Override
		public void failed(Throwable failure) {
			assertThat(this.completed).isFalse();
			this.completed = true;
			this.failure = failure;
		}

	}

	/** Counts appends, each of which is one sync, and fails on demand. */
	private static final class CountingLog implements Log {

		private long lastIndex;

		private int appends;

		private @Nullable StorageException failure;

		private boolean memoryIsExhausted;

		@Override
		public long term() {
			if (this.memoryIsExhausted) {
				throw new OutOfMemoryError("on purpose");
			}
			return FIRST_TERM;
		}

		@Override
		public long lastIndex() {
			return this.lastIndex;
		}

		@Override
		public void append(List<LogEntry> batch) {
			if (this.failure != null) {
				throw this.failure;
			}
			this.appends++;
			this.lastIndex += batch.size();
		}

		@Override
		public LogMetrics metrics() {
			throw new AssertionError();
		}

		@Override
		public void replay(long afterIndex, CommitSink sink) {
			throw new AssertionError();
		}

		@Override
		public void close() {
			throw new AssertionError();
		}

	}

}
