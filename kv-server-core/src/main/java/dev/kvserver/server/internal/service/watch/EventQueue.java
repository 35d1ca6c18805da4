package dev.kvserver.server.internal.service.watch;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

import dev.kvserver.server.internal.store.mvcc.view.EventBatch;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import org.jspecify.annotations.Nullable;

/**
 * Passes events from the apply thread to the watch loop. The apply thread must never
 * wait, and no event may be lost. So a revision that does not fit is omitted. The loop
 * detects the gap, since revisions are consecutive, and reads the missing revisions from
 * the store.
 * <p>
 * The view is published after its revisions were offered. If the loop reads the view
 * first and then the queue, the queue contains all revisions of this view that were not
 * omitted.
 *
 * <pre>
 *   offered 5 6 (7 and 8: full) 9, view at 9      the loop takes 5 6, reads 7 8, takes 9
 * </pre>
 *
 * The queue has one producer thread and one consumer thread.
 */
final class EventQueue {

	private final AtomicReferenceArray<@Nullable EventBatch> ring;

	private final long maxBytes;

	/** The size of the queued batches, changed by both threads. */
	private final AtomicLong bytes = new AtomicLong();

	private volatile StoreView newest;

	private volatile boolean watched;

	/** The index for the next batch. Apply thread. */
	private int tail;

	/** The index of the oldest batch. Loop thread. */
	private int head;

	EventQueue(int maxRevisions, long maxBytes, StoreView view) {
		this.ring = new AtomicReferenceArray<>(maxRevisions);
		this.maxBytes = maxBytes;
		this.newest = view;
	}

	/**
	 * Adds the batches that fit, and publishes the view. While there are no watchers, no
	 * batches are added. Apply thread; never blocks. Returns whether the loop must be
	 * woken up. If a watcher is created concurrently, either the watcher sees the new
	 * view, or this method sees the {@code watched} flag. To guarantee this, the flag is
	 * read again after the view is written.
	 */
	boolean offer(StoreView view, List<EventBatch> batches) {
		boolean watched = this.watched;
		for (int i = 0; watched && i < batches.size(); i++) {
			offer(batches.get(i));
		}
		this.newest = view;
		return watched || this.watched;
	}

	/** Sets whether there are watchers. Loop thread. */
	void setWatched(boolean watched) {
		if (watched != this.watched) {
			this.watched = watched;
		}
	}

	private void offer(EventBatch batch) {
		int size = batch.sizeBytes();
		if (this.ring.getAcquire(this.tail) != null || this.bytes.get() + size > this.maxBytes) {
			return;
		}
		this.bytes.addAndGet(size);
		this.ring.setRelease(this.tail, batch);
		this.tail = next(this.tail);
	}

	/** The latest view. Any thread. */
	StoreView newest() {
		return this.newest;
	}

	/**
	 * Returns the oldest batch without removing it, or {@code null} if the queue is
	 * empty. Loop thread.
	 */
	@Nullable EventBatch peek() {
		return this.ring.getAcquire(this.head);
	}

	/** Removes the batch that {@link #peek} returned. Loop thread. */
	void remove(EventBatch seen) {
		this.ring.setRelease(this.head, null);
		this.head = next(this.head);
		this.bytes.addAndGet(-seen.sizeBytes());
	}

	private int next(int place) {
		return (place + 1 == this.ring.length()) ? 0 : place + 1;
	}

}
