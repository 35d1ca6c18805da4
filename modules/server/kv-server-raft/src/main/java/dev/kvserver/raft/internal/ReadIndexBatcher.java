package dev.kvserver.raft.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Makes reads linearizable. Each round requests the committed index from the leader,
 * which confirms its leadership, and serves all reads that have arrived before the
 * request was sent. Later reads belong to the next round.
 */
final class ReadIndexBatcher implements Agent {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(ReadIndexBatcher.class));

	/** The time between two attempts if the leader cannot respond, or there is none. */
	private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private static final byte[] NOTHING = new byte[0];

	private final Node node;

	private final Clock clock;

	/**
	 * Whether SOFAJRaft can provide the committed index now. It takes the node's lock,
	 * under which the node completes rounds, so it must not be called under this monitor.
	 */
	private final BooleanSupplier available;

	/** Whether the state machine has applied all entries of SOFAJRaft. */
	private final BooleanSupplier complete;

	private final long timeoutNanos;

	private final long roundNanos;

	private final ClusterMetrics metrics;

	/** Whether the last round failed. Retries are not counted as further failures. */
	private volatile boolean failing;

	/** The reads of the next round; guarded by this. */
	private Queue<Waiting> next = new ArrayDeque<>();

	/** The round in progress; guarded by this. */
	private @Nullable Round running;

	/** Guarded by this. */
	private boolean stopped;

	/**
	 * Creates the batcher.
	 * @param node the Raft node, which must be running before the first read
	 * @param available whether SOFAJRaft can respond now
	 * @param complete whether the state machine has applied all entries of SOFAJRaft
	 * @param clock the clock
	 * @param timeoutNanos the timeout of a read
	 * @param roundNanos the timeout of a round, after which it is retried
	 * @param metrics counts slow and failed rounds
	 */
	ReadIndexBatcher(Node node, BooleanSupplier available, BooleanSupplier complete, Clock clock, long timeoutNanos,
			long roundNanos, ClusterMetrics metrics) {
		this.node = node;
		this.available = available;
		this.complete = complete;
		this.clock = clock;
		this.timeoutNanos = timeoutNanos;
		this.roundNanos = roundNanos;
		this.metrics = metrics;
	}

	void add(Reader reader) {
		boolean failed;
		synchronized (this) {
			failed = this.stopped;
			if (!failed) {
				this.next.add(new Waiting(reader, this.clock.nanoTime()));
			}
		}
		if (failed) {
			reader.failed(EtcdError.STOPPED.exception());
			return;
		}
		begin();
	}

	/** Starts a round for all waiting reads, unless one is in progress. */
	private void begin() {
		Round round;
		synchronized (this) {
			if (this.running != null || this.next.isEmpty()) {
				return;
			}
			round = new Round(this.next, this.clock.nanoTime());
			this.running = round;
			this.next = new ArrayDeque<>();
		}
		if (!this.available.getAsBoolean()) {
			end(round, false);
			return;
		}
		try {
			this.node.readIndex(ReadOnlyOption.ReadOnlySafe, NOTHING, round);
		}
		catch (IllegalStateException ex) {
			// The Raft node is stopping. It still invokes the round's callback.
		}
	}

	/**
	 * Completes a round. Only the first call for a round has an effect. If the round has
	 * failed, {@link #doWork} retries its reads.
	 */
	private void end(Round round, boolean successful) {
		boolean failed;
		synchronized (this) {
			if (this.running != round) {
				return;
			}
			this.running = null;
			failed = !successful && this.stopped;
			if (!successful && !failed) {
				round.readers.addAll(this.next);
				this.next = round.readers;
			}
		}
		if (successful) {
			begin();
			// Remove each read from the round as it starts. A read can reference its
			// response, whose memory is only accounted for until it has been sent.
			for (Waiting read = round.readers.poll(); read != null; read = round.readers.poll()) {
				read.ready();
			}
		}
		if (failed) {
			round.readers.forEach((waiting) -> waiting.failed(EtcdError.STOPPED));
		}
	}

	@Override
	public int doWork() {
		List<Waiting> late = new ArrayList<>();
		long now = this.clock.nanoTime();
		Round current;
		synchronized (this) {
			current = this.running;
		}
		if (current != null && now - current.startNanos >= this.roundNanos) {
			this.metrics.slowReads().increment();
			end(current, false);
		}
		synchronized (this) {
			this.next.removeIf((waiting) -> now - waiting.startNanos >= this.timeoutNanos && late.add(waiting));
		}
		if (!late.isEmpty()) {
			this.metrics.slowReads().increment();
		}
		late.forEach((waiting) -> waiting.failed(EtcdError.TIMEOUT));
		begin();
		return 0;
	}

	@Override
	public synchronized long idleNanos() {
		return (this.running == null && !this.next.isEmpty()) ? RETRY_NANOS : Long.MAX_VALUE;
	}

	/** Fails all waiting and later reads. SOFAJRaft may not respond any more. */
	void stop() {
		Queue<Waiting> failed;
		Round current;
		synchronized (this) {
			this.stopped = true;
			current = this.running;
			failed = this.next;
			this.next = new ArrayDeque<>();
		}
		failed.forEach((waiting) -> waiting.failed(EtcdError.STOPPED));
		if (current != null) {
			end(current, false);
		}
	}

	/**
	 * A waiting read. An exception of its callback does not affect other reads.
	 */
	private static final class Waiting {

		private final Reader reader;

		private final long startNanos;

		Waiting(Reader reader, long startNanos) {
			this.reader = reader;
			this.startNanos = startNanos;
		}

		void ready() {
			try {
				this.reader.ready();
			}
			catch (RuntimeException ex) {
				FAILURES.report("The callback of a read has failed", ex);
			}
		}

		void failed(EtcdError error) {
			try {
				this.reader.failed(error.exception());
			}
			catch (RuntimeException ex) {
				FAILURES.report("The callback of a failed read has failed", ex);
			}
		}

	}

	/**
	 * A request for the committed index. SOFAJRaft responds when all entries up to it are
	 * applied on this member.
	 */
	private final class Round extends ReadIndexClosure {

		private final Queue<Waiting> readers;

		private final long startNanos;

		Round(Queue<Waiting> readers, long startNanos) {
			// Disable SOFAJRaft's timeout, which would keep a thread busy.
			super(-1);
			this.readers = readers;
			this.startNanos = startNanos;
		}

		@Override
		public void run(Status status, long index, byte[] context) {
			if (!status.isOk() && !ReadIndexBatcher.this.failing) {
				ReadIndexBatcher.this.metrics.failedReads().increment();
			}
			ReadIndexBatcher.this.failing = !status.isOk();
			end(this, status.isOk() && ReadIndexBatcher.this.complete.getAsBoolean());
		}

	}

}
