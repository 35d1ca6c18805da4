package dev.kvserver.raft.internal;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReadIndexBatcherTests {

	private static final Duration ROUND = Duration.ofSeconds(2);

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private static final Executor NEW_THREAD = (task) -> Thread.ofPlatform().daemon().start(task);

	private final ManualClock clock = new ManualClock(0);

	private final ReentrantLock nodeLock = new ReentrantLock();

	private final Queue<ReadIndexClosure> rounds = new ConcurrentLinkedQueue<>();

	private final NodeImpl node = new NodeImpl() {

		@Override
		public void readIndex(ReadOnlyOption option, byte[] context, ReadIndexClosure round) {
			ReadIndexBatcherTests.this.rounds.add(round);
		}

	};

	private final ReadIndexBatcher batcher = new ReadIndexBatcher(this.node, this::askNode, () -> true, this.clock,
			LIMIT.toNanos(), ROUND.toNanos(), new ClusterMetrics(1));

	private boolean askNode() {
		this.nodeLock.lock();
		try {
			return true;
		}
		finally {
			this.nodeLock.unlock();
		}
	}

	/**
	 * A leader that was suspended gives up its round, and asks the node before it begins
	 * another. The node has stepped down, and refuses the first round under its lock.
	 */
	@Test
	void theNodeCanRefuseARoundWhileTheNextOneWaitsForItsLock() {
		CompletableFuture<Boolean> read = new CompletableFuture<>();
		this.batcher.add(Reader.of(() -> read.complete(true), read::completeExceptionally));
		ReadIndexClosure first = this.rounds.remove();
		this.clock.advance(ROUND);
		CompletableFuture<Void> retry;
		this.nodeLock.lock();
		try {
			retry = CompletableFuture.runAsync(this.batcher::doWork, NEW_THREAD);
			Waiting.await("the retry to wait for the node").until(this.nodeLock::hasQueuedThreads);
			Status refusal = new Status(RaftError.EPERM, "No leader");
			assertThat(CompletableFuture.runAsync(() -> first.run(refusal), NEW_THREAD)).succeedsWithin(LIMIT);
		}
		finally {
			this.nodeLock.unlock();
		}
		assertThat(retry).succeedsWithin(LIMIT);
		assertThat(read).isNotDone();
		this.rounds.remove().run(Status.OK());
		assertThat(read).isCompletedWithValue(true);
		assertThat(this.rounds).isEmpty();
	}

}
