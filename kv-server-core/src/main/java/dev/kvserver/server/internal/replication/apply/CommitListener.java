package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/**
 * Observes all writes of an {@link ApplyLoop}, including replayed writes. Apply thread.
 */
public interface CommitListener {

	/** Wraps the batch to which leases, users and other non-key state are written. */
	WriteBatch observe(WriteBatch batch);

	/** Called before an entry is applied. */
	void applying(long index);

	/**
	 * Called before the changes of all entries up to the given index are stored. The
	 * listener may add writes to the batch.
	 */
	void committing(long index);

	/** Called after the changes are stored. */
	void committed(StoreView view);

}
