package dev.kvserver.server.internal.service.rpc;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.apply.TxnCost;
import dev.kvserver.server.internal.replication.apply.TxnWork;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

import static java.util.Objects.requireNonNull;

/**
 * Limits how long transactions over many keys delay other writes. Only one of them is in
 * the log at a time, so another write waits for at most one from each member. One that
 * would take too long by itself is refused. Any thread; no method blocks.
 */
final class ExpensiveTxns {

	/** The steps of {@link TxnWork} that take about as long as a write. */
	private static final long CHEAP_STEPS_MAX = 10_000;

	/** The limit grows with the number of operations that a transaction may have. */
	private static final long STEPS_PER_OP = 80_000;

	private static final int OPS_MIN = 128;

	/** As many as etcd lets wait to be applied. */
	private static final int WAITING_MAX = 5_000;

	private final MvccStore store;

	private final Executor readers;

	private final LargeResponses large;

	private final long stepsMax;

	/** The first one is being executed. Guarded by itself. */
	private final Queue<Waiting> queue = new ArrayDeque<>();

	/** Prevents a deep recursion if all fail at once. */
	private final Executor starts = MoreExecutors.newSequentialExecutor(Runnable::run);

	ExpensiveTxns(MvccStore store, Executor readers, LargeResponses large, int maxTxnOps) {
		this.large = large;
		this.store = store;
		this.readers = readers;
		this.stepsMax = STEPS_PER_OP * Math.max(OPS_MIN, maxTxnOps);
	}

	/** Whether a transaction is too expensive for an event loop, or to share a batch. */
	boolean isExpensive(TxnRequest request) {
		return exceeds(request, CHEAP_STEPS_MAX);
	}

	private boolean exceeds(TxnRequest request, long steps) {
		return requireNonNull(this.store.readInMemory((txn) -> TxnWork.steps(txn, request, steps))) > steps;
	}

	private void requireAffordable(TxnRequest request) {
		if (exceeds(request, this.stepsMax)) {
			// If both apply, the other error is more helpful.
			this.large
				.requireFit(requireNonNull(this.store.readInMemory((txn) -> TxnCost.atMost(txn, request))).bytes());
			throw EtcdError.TOO_MANY_OPS.exception();
		}
	}

	/**
	 * Proposes a transaction when the previous ones have ended.
	 * @param propose receives the completion to use
	 * @throws dev.kvserver.api.EtcdException {@code TOO_MANY_REQUESTS}
	 */
	void add(TxnRequest request, Completion completion, Consumer<Completion> propose) {
		Waiting waiting = new Waiting(request, completion, propose);
		synchronized (this.queue) {
			if (this.queue.size() >= WAITING_MAX) {
				throw EtcdError.TOO_MANY_REQUESTS.exception();
			}
			this.queue.add(waiting);
			if (this.queue.size() > 1) {
				return;
			}
		}
		waiting.begin();
	}

	private final class Waiting implements Completion {

		private final TxnRequest request;

		private final Completion completion;

		private final Consumer<Completion> propose;

		Waiting(TxnRequest request, Completion completion, Consumer<Completion> propose) {
			this.request = request;
			this.completion = completion;
			this.propose = propose;
		}

		void begin() {
			Attempt.on(ExpensiveTxns.this.readers, this, () -> {
				if (isAbandoned()) {
					throw EtcdError.TIMEOUT.exception();
				}
				requireAffordable(this.request);
				this.propose.accept(this);
			});
		}

		@Override
		public void done(Message response) {
			next();
			this.completion.done(response);
		}

		@Override
		public void done(Message response, ResponseMemory taken) {
			next();
			this.completion.done(response, taken);
		}

		@Override
		public void failed(Throwable failure) {
			next();
			this.completion.failed(failure);
		}

		@Override
		public void onAbandoned(Runnable action) {
			this.completion.onAbandoned(action);
		}

		@Override
		public boolean isAbandoned() {
			return this.completion.isAbandoned();
		}

		private void next() {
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
