package dev.kvserver.server.internal.engine;

import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.support.memory.HeapQuota;

/**
 * The heap usage of the store as the {@link HeapQuota} counts it.
 * <p>
 * As in etcd, a compaction keeps the tombstones at its own revision. If that is the
 * current revision and the tombstones fill the quota, another write is needed before a
 * compaction can remove them. So enough tombstones are exempted from the quota to admit
 * that write. Any thread.
 */
final class StoreHeapUsage {

	private final MvccStore store;

	private final boolean withValues;

	private volatile Allowance allowance = new Allowance(-1, 0);

	StoreHeapUsage(MvccStore store, boolean withValues) {
		this.store = store;
		this.withValues = withValues;
	}

	/** Returns the bytes that count against the given limit. */
	long bytes(long maxBytes) {
		HistorySize history = this.store.historySize();
		long bytes = this.store.footprint().heapBytes(this.withValues);
		long obsolete = history.obsoleteHeapBytes(this.withValues);
		Allowance current = this.allowance;
		if (current.compactRevision != history.compactRevision() && !history.removing()) {
			boolean kept = history.revision() == history.compactRevision();
			long wanted = maxBytes / 8 + Math.max(0, bytes - maxBytes);
			current = new Allowance(history.compactRevision(), kept ? Math.min(wanted, obsolete) : 0);
			this.allowance = current;
		}
		return bytes - Math.min(current.bytes, obsolete);
	}

	/** Bytes that are exempt from the quota until the next compaction has finished. */
	private record Allowance(long compactRevision, long bytes) {
	}

}
