package dev.kvserver.raft.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import org.jspecify.annotations.Nullable;

/**
 * Limits the entries that SOFAJRaft keeps until they are both stored and applied.
 * <p>
 * SOFAJRaft's own limit can stall a cluster forever. Entries of an earlier term are only
 * committed together with the first entry of the new leader, and a follower whose memory
 * is full of the earlier entries would reject that entry. With this class, a follower
 * rejects new entries only if it can free memory without receiving them. The leader
 * limits the uncommitted entries. Thread-safe.
 */
final class EntryMemory {

	/** The memory overhead of an entry, in addition to its data. */
	private static final int ENTRY_BYTES = 150;

	private final long maxBytes;

	private final LongSupplier storedIndex;

	/** The size of entries appended as leader, until they are applied or dropped. */
	private final AtomicLong proposedBytes = new AtomicLong();

	/** Entries that are applied but not yet on the leader's own disk. */
	private final Batches applied = new Batches();

	private final Batches received = new Batches();

	/**
	 * Creates the limit. The last accepted entry or message can exceed it.
	 * @param storedIndex returns the index up to which the log is stored on disk
	 */
	EntryMemory(long maxBytes, LongSupplier storedIndex) {
		this.maxBytes = maxBytes;
		this.storedIndex = storedIndex;
	}

	/** Whether the leader must stop appending client entries for now. */
	boolean isFull() {
		if (this.proposedBytes.get() + this.applied.bytes <= this.maxBytes) {
			return false;
		}
		this.applied.release(this.storedIndex.getAsLong());
		return this.proposedBytes.get() + this.applied.bytes > this.maxBytes;
	}

	/**
	 * Counts an entry of the leader until it is {@linkplain #applied applied}, or until
	 * the returned closure reports its failure.
	 */
	Closure proposed(int dataBytes, Closure failed) {
		Proposed entry = new Proposed(this.proposedBytes, ENTRY_BYTES + (long) dataBytes, failed);
		this.proposedBytes.addAndGet(entry.bytes());
		return entry;
	}

	/** Returns the bytes that were counted for the entry with this closure. */
	static long bytesOf(@Nullable Closure done) {
		return (done instanceof Proposed entry) ? entry.bytes() : 0;
	}

	/** Keeps counting applied entries until the log is stored up to their index. */
	void applied(long lastIndex, long bytes) {
		if (bytes > 0) {
			this.applied.add(lastIndex - 1, new Batch(lastIndex, bytes));
			this.proposedBytes.addAndGet(-bytes);
			this.applied.release(this.storedIndex.getAsLong());
		}
	}

	/**
	 * Counts the entries that a follower receives. Returns {@code false} if the follower
	 * must reject them.
	 */
	boolean tryReceive(AppendEntriesRequest request, long appliedIndex) {
		long before = request.getPrevLogIndex();
		long oldest = this.received.release(Math.min(appliedIndex, this.storedIndex.getAsLong()));
		if (this.received.bytes > this.maxBytes && oldest <= Math.min(before, request.getCommittedIndex())) {
			return false;
		}
		long entries = request.getEntriesCount();
		this.received.add(before, new Batch(before + entries, entries * ENTRY_BYTES + request.getData().size()));
		return true;
	}

	/** The sizes of consecutive parts of the log. */
	private static final class Batches {

		private final Deque<Batch> batches = new ArrayDeque<>();

		/** Written under the lock. */
		private volatile long bytes;

		/** Entries that are sent again, or overwritten, only count once. */
		synchronized void add(long previousIndex, Batch batch) {
			long sum = this.bytes + batch.bytes();
			while (!this.batches.isEmpty() && this.batches.getLast().lastIndex() > previousIndex) {
				sum -= this.batches.removeLast().bytes();
			}
			this.batches.add(batch);
			this.bytes = sum;
		}

		/** Removes batches up to an index, and returns the next batch's last index. */
		synchronized long release(long index) {
			long sum = this.bytes;
			while (!this.batches.isEmpty() && this.batches.getFirst().lastIndex() <= index) {
				sum -= this.batches.removeFirst().bytes();
			}
			this.bytes = sum;
			return this.batches.isEmpty() ? Long.MAX_VALUE : this.batches.getFirst().lastIndex();
		}

	}

	private record Batch(long lastIndex, long bytes) {

	}

	private static final class Proposed implements Closure {

		private final AtomicLong sum;

		private final long bytes;

		private final Closure failed;

		Proposed(AtomicLong sum, long bytes, Closure failed) {
			this.sum = sum;
			this.bytes = bytes;
			this.failed = failed;
		}

		long bytes() {
			return this.bytes;
		}

		@Override
		public void run(Status status) {
			this.sum.addAndGet(-this.bytes);
			this.failed.run(status);
		}

	}

}
