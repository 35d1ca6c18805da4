package dev.kvserver.server.internal.store.mvcc.compaction;

import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/** Computes the hash of the history up to a revision. */
public final class HashQuery {

	private HashQuery() {
	}

	/**
	 * Returns the hash; see {@code MvccStore.computeHash}.
	 * @param atRevision the last revision to hash, 0 for the current one
	 * @param newest returns the latest view
	 */
	public static KvHash compute(long atRevision, Supplier<StoreView> newest) {
		while (true) {
			StoreView now = newest.get();
			if (atRevision > 0 && atRevision < now.compactRevision()) {
				throw EtcdError.COMPACTED.exception();
			}
			if (atRevision > now.revision()) {
				throw EtcdError.FUTURE_REV.exception();
			}
			long last = (atRevision != 0) ? atRevision : now.revision();
			int hash = new KvHasher(now, now.compactRevision(), last).compute();
			if (newest.get().compactRevision() == now.compactRevision()) {
				return new KvHash(hash, last, now.compactRevision(), now.revision());
			}
		}
	}

}
