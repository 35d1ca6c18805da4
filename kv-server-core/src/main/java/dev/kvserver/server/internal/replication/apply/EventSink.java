package dev.kvserver.server.internal.replication.apply;

import java.util.List;

import dev.kvserver.server.internal.store.mvcc.view.EventBatch;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Receives the events that applied requests produce, so that they can be sent to
 * watchers.
 */
public interface EventSink {

	/**
	 * Receives the events of a batch after the batch was published. Called on the apply
	 * thread in revision order. The events of very large revisions are left out, and have
	 * to be read from the view. Must not block.
	 * @param view the store after the batch
	 * @param batches the events by revision; can be empty, for example after a compaction
	 */
	void published(StoreView view, List<EventBatch> batches);

}
