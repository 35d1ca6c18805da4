package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.store.mvcc.view.EventBatch;
import dev.kvserver.server.internal.store.mvcc.view.StoreEvent;

/**
 * All changes of one revision, in order.
 *
 * @param revision the main revision
 * @param events at least one event
 * @param sizeBytes the approximate memory use in bytes
 */
record RevisionEvents(long revision, List<WatchEvent> events, long sizeBytes) {

	RevisionEvents(long revision, List<WatchEvent> events) {
		this(revision, events, sizeOf(events));
	}

	static RevisionEvents of(EventBatch batch) {
		List<StoreEvent> fresh = batch.events();
		List<WatchEvent> events = new ArrayList<>(fresh.size());
		for (int i = 0; i < fresh.size(); i++) {
			events.add(WatchEvent.fresh(batch.revision(), fresh.get(i)));
		}
		return new RevisionEvents(batch.revision(), events);
	}

	private static long sizeOf(List<WatchEvent> events) {
		long size = 0;
		for (int i = 0; i < events.size(); i++) {
			size += events.get(i).sizeBytes();
		}
		return size;
	}

}
