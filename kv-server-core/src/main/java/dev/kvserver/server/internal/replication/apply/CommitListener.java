package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/** Follows all writes of an {@link ApplyLoop}, also those of the replay. Apply thread. */
public interface CommitListener {

	/** Wraps the batch to which leases, users and other non-key state are written. */
	WriteBatch observe(WriteBatch batch);

	/** Called before an entry is applied. */
	void applying(long index);

	/** Called before the changes up to an entry are stored; may add to the batch. */
	void committing(long index);

	/** Called after the changes are stored, before a new compaction removes anything. */
	void committed(StoreView view);

}
