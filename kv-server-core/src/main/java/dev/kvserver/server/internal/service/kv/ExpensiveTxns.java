package dev.kvserver.server.internal.service.kv;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ForwardingCompletion;
import dev.kvserver.server.internal.service.rpc.RequestStep;

/**
 * Limits how long transactions over many keys delay other writes. Each member proposes
 * only one expensive transaction at a time, so any other write waits for at most one
 * expensive transaction per member. A transaction that would take too long even on its
 * own is rejected. Any thread; no method blocks.
 */
final class ExpensiveTxns {

	/**
	 * The maximum number of steps in a cheap transaction. A cheap transaction takes about
	 * as long as a single write and may run on an event loop.
	 */
	static final long MAX_CHEAP_STEPS = 10_000;

	/** The step limit grows with the number of operations that a transaction may have. */
	private static final long STEPS_PER_OP = 80_000;

	private static final int MIN_OPS = 128;

	/** The same as etcd's limit for committed entries that are not applied yet. */
	private static final int MAX_WAITING = 5_000;

	private final Executor readers;

	private final long maxSteps;

	/**
	 * The transaction at the head is being executed. Guarded by the queue's own monitor.
	 */
	private final Queue<Waiting> queue = new ArrayDeque<>();

	/** Prevents deep recursion if all queued transactions fail at once. */
	private final Executor starts = MoreExecutors.newSequentialExecutor(Runnable::run);

	ExpensiveTxns(Executor readers, int maxTxnOps) {
		this.readers = readers;
		this.maxSteps = STEPS_PER_OP * Math.max(MIN_OPS, maxTxnOps);
	}

	/** The number of steps above which a transaction is rejected. */
	long maxSteps() {
		return this.maxSteps;
	}

	/**
	 * Proposes a transaction once the previous ones have completed.
	 * @param propose runs on a reader thread, and receives the completion to use
	 * @throws dev.kvserver.api.EtcdException {@code TOO_MANY_REQUESTS} if too many
	 * transactions are waiting
	 */
	void add(Completion completion, Consumer<Completion> propose) {
		Waiting waiting = new Waiting(completion, propose);
		synchronized (this.queue) {
			if (this.queue.size() >= MAX_WAITING) {
				throw EtcdError.TOO_MANY_REQUESTS.exception();
			}
			this.queue.add(waiting);
			if (this.queue.size() > 1) {
				return;
			}
		}
		waiting.begin();
	}

	private final class Waiting extends ForwardingCompletion {

		private final Consumer<Completion> propose;

		Waiting(Completion completion, Consumer<Completion> propose) {
			super(completion);
			this.propose = propose;
		}

		void begin() {
			RequestStep.unlessAbandoned(ExpensiveTxns.this.readers, this, () -> this.propose.accept(this));
		}

		@Override
		protected void onEnd(@Nullable Message response) {
			Queue<Waiting> all = ExpensiveTxns.this.queue;
			Waiting next;
			synchronized (all) {
				next = all.remove(this) ? all.peek() : null;
			}
			if (next != null) {
				ExpensiveTxns.this.starts.execute(next::begin);
			}
		}

	}

}
