package dev.kvserver.server.internal.service.kv;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Message;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

/**
 * Counts pending writes against the store's free space. A write is pending if it has been
 * proposed but not yet applied.
 * <p>
 * The quota only knows what is stored, so any number of concurrent writes would pass it.
 * Rejecting a write because of the pending writes would also be wrong: a compare can
 * fail, and the size of a copied value is only known when the write is applied. So each
 * write is counted at its maximum size, and waits while the pending writes could take
 * more than an eighth of the free space. The rest is left for the writes of other
 * members. As the store fills up, the window shrinks to a single write, for which the
 * quota check is exact. If that write does not fit while a compaction is making room, it
 * waits for the compaction.
 * <p>
 * Any thread; no method blocks.
 */
final class WriteWindow {

	private static final int SHARES = 8;

	/**
	 * The approximate memory used by a request and its call, excluding keys and values.
	 */
	private static final long OBJECT_BYTES = 1_024;

	/** Extra queue capacity that is reserved for deletions, since they free space. */
	private static final long DELETIONS_BYTES = 256 << 10;

	/** As long as etcd lets a write wait. */
	private static final long MAX_COMPACTION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(7);

	private final SpaceQuota quota;

	private final CompactionPacer pacer;

	private final long maxWaitingBytes;

	/** The maximum number of bytes that the pending writes can add to the store. */
	private final AtomicLong pendingBytes = new AtomicLong();

	private final Queue<Write> waiting = new ConcurrentLinkedQueue<>();

	/** The memory used by the waiting requests. */
	private final AtomicLong waitingBytes = new AtomicLong();

	/**
	 * Counts proposals that have timed out. When a proposal times out, the writes that
	 * are waiting at that moment fail too.
	 */
	private final AtomicInteger timeouts = new AtomicInteger();

	/**
	 * Starts the waiting writes in order, and prevents deep recursion if they all fail at
	 * once.
	 */
	private final Executor starts = MoreExecutors.newSequentialExecutor(Runnable::run);

	WriteWindow(SpaceQuota quota, CompactionPacer pacer, long maxWaitingBytes) {
		this.quota = quota;
		this.pacer = pacer;
		this.maxWaitingBytes = maxWaitingBytes;
	}

	/**
	 * Proposes a write when the window has room for it, or fails it with
	 * {@code TOO_MANY_REQUESTS} if too many are waiting.
	 * @param request the request
	 * @param maxStoredBytes the maximum number of bytes that the write can add to the
	 * store; 0 for a deletion
	 * @param propose checks the quota and proposes; receives the completion to use
	 */
	void add(Message request, long maxStoredBytes, Completion completion, Consumer<Completion> propose) {
		Write write = new Write(request, maxStoredBytes, completion, propose);
		if (this.waiting.isEmpty() && !this.pacer.mustWait(maxStoredBytes) && reserve(maxStoredBytes)) {
			write.start();
		}
		else if (this.waitingBytes.get() >= this.maxWaitingBytes + ((maxStoredBytes == 0) ? DELETIONS_BYTES : 0)) {
			completion.failed(EtcdError.TOO_MANY_REQUESTS.exception());
		}
		else {
			write.queuedNanos = System.nanoTime();
			this.waitingBytes.addAndGet(write.memoryBytes());
			this.waiting.add(write);
			this.starts.execute(this::startWaiting);
		}
	}

	private boolean reserve(long bytes) {
		long pending;
		do {
			pending = this.pendingBytes.get();
			if (pending > 0 && bytes > 0 && !this.quota.hasRoom(SHARES * (pending + bytes))) {
				return false;
			}
		}
		while (!this.pendingBytes.compareAndSet(pending, pending + bytes));
		return true;
	}

	/**
	 * A write leaves the queue only after it has started, so that no later write can
	 * overtake it.
	 */
	private void startWaiting() {
		for (Write next = this.waiting.peek(); next != null; next = this.waiting.peek()) {
			if (this.pacer.mustWait(next.bytes)) {
				if (System.nanoTime() - next.queuedNanos < MAX_COMPACTION_WAIT_NANOS) {
					this.pacer.beginWait(() -> this.starts.execute(this::startWaiting));
					return;
				}
				next.completion.failed(EtcdError.TOO_MANY_REQUESTS.exception());
			}
			else if (!reserve(next.bytes)) {
				break;
			}
			else if (next.completion.isAbandoned() || next.timeoutsBefore != this.timeouts.get()) {
				next.end().failed(EtcdError.TIMEOUT.exception());
			}
			else {
				next.start();
			}
			this.waitingBytes.addAndGet(-this.waiting.remove().memoryBytes());
		}
		this.pacer.endWait();
	}

	private void release(long bytes) {
		this.quota.add(bytes);
		this.pendingBytes.addAndGet(-bytes);
		if (!this.waiting.isEmpty()) {
			this.starts.execute(this::startWaiting);
		}
	}

	private final class Write implements Completion {

		private final Message request;

		private final long bytes;

		private final Completion completion;

		private final Consumer<Completion> propose;

		private final int timeoutsBefore = WriteWindow.this.timeouts.get();

		private long queuedNanos;

		/** Guards against a second completion if sending the response fails. */
		private boolean ended;

		Write(Message request, long bytes, Completion completion, Consumer<Completion> propose) {
			this.request = request;
			this.bytes = bytes;
			this.completion = completion;
			this.propose = propose;
		}

		long memoryBytes() {
			return OBJECT_BYTES + this.request.getSerializedSize();
		}

		void start() {
			RequestStep.now(this, () -> this.propose.accept(this));
		}

		@Override
		public void done(Message response) {
			end().done(response);
		}

		@Override
		public void failed(Throwable failure) {
			if (failure instanceof KvTimeoutException) {
				WriteWindow.this.timeouts.incrementAndGet();
			}
			end().failed(failure);
		}

		private Completion end() {
			if (!this.ended) {
				this.ended = true;
				release(this.bytes);
			}
			return this.completion;
		}

		@Override
		public ResponseMemory memory() {
			return this.completion.memory();
		}

	}

}
