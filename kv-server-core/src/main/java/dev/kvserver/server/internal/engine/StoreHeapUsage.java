package dev.kvserver.server.internal.engine;

import java.util.function.LongSupplier;

import dev.kvserver.server.internal.store.mvcc.HistorySize;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.support.memory.HeapQuota;

/**
 * The heap usage of the store as the {@link HeapQuota} counts it.
 * <p>
 * As in etcd, a compaction keeps the tombstones at its own revision. If that is the
 * current revision and they fill the quota, another write is needed before a compaction
 * can remove them. So enough of them are exempted to let such writes pass. Any thread.
 */
final class StoreHeapUsage implements LongSupplier {

	private final MvccStore store;

	private final long bytesMax;

	private volatile Allowance allowance = new Allowance(-1, 0);

	StoreHeapUsage(MvccStore store, long bytesMax) {
		this.store = store;
		this.bytesMax = bytesMax;
	}

	@Override
	public long getAsLong() {
		HistorySize history = this.store.historySize();
		long bytes = this.store.heapBytes();
		Allowance current = this.allowance;
		if (current.compactRevision != history.compactRevision() && !history.removing()) {
			boolean kept = history.revision() == history.compactRevision();
			long wanted = this.bytesMax / 8 + Math.max(0, bytes - this.bytesMax);
			current = new Allowance(history.compactRevision(),
					kept ? Math.min(wanted, history.obsoleteHeapBytes()) : 0);
			this.allowance = current;
		}
		return bytes - Math.min(current.bytes, history.obsoleteHeapBytes());
	}

	/** Bytes that are exempt from the quota until the next compaction has finished. */
	private record Allowance(long compactRevision, long bytes) {
	}

}
