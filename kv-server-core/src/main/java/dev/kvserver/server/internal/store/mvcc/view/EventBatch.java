package dev.kvserver.server.internal.store.mvcc.view;

import java.util.List;

/**
 * All changes in one revision, in order of their sub revisions.
 *
 * @param revision the main revision
 * @param events at least one event
 */
public record EventBatch(long revision, List<StoreEvent> events) {

	/** The approximate memory use of the batch. */
	public int sizeBytes() {
		long size = 0;
		for (int i = 0; i < this.events.size(); i++) {
			size += this.events.get(i).sizeBytes();
		}
		return (int) Math.min(size, Integer.MAX_VALUE);
	}

}
