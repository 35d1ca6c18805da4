package dev.kvserver.server.internal.store.mvcc.compaction;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MetaKeys;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.metrics.CompactionMetrics;
import dev.kvserver.server.internal.support.metrics.Histogram;

/**
 * Removes compacted revisions in small steps, from the index and from the storage. etcd
 * scans the stored history and compares it with a set of revisions to keep. Here each key
 * knows its revisions, so scanning the index is enough.
 * <p>
 * A key may have more revisions than one step may remove. They are then removed from the
 * storage over several steps, oldest first, and the last step updates the index.
 * <p>
 * Compacted revisions become unreadable as soon as the compaction is published, so it
 * does not matter when they are removed. The removal starts after the publication and
 * after the history has been hashed. After a crash, the removal restarts from the first
 * key. Apply thread only.
 */
public final class Compaction {

	private static final long NOT_HASHED = Long.MIN_VALUE;

	private final Replaced replaced;

	private final CompactionHashes hashes;

	private final Runnable whenReady;

	private final CompactionMetrics metrics;

	/** When the first step of the active compaction began; undefined until then. */
	private long begin;

	/**
	 * The total duration of the active compaction's steps; negative before the first
	 * step.
	 */
	private long busyNanos = -1;

	/** The revision of the active compaction, or -1. */
	private long active = -1;

	/**
	 * The previous compact revision, or {@code NOT_HASHED}. As in etcd, a compaction is
	 * not hashed if it was scheduled while the previous compaction was still running. In
	 * that case, the history between the two revisions may be incomplete.
	 */
	private long previous = NOT_HASHED;

	/** Whether readers see the compaction; nothing is removed until they do. */
	private boolean published;

	/**
	 * Whether hashing the history has finished or was skipped. Each compaction has its
	 * own flag, since a background thread can still set the flag after the hash was
	 * skipped.
	 */
	private AtomicBoolean hashed = new AtomicBoolean();

	/**
	 * The revision of the next compaction, or -1. If several compactions are scheduled
	 * while one is active, this is the highest of their revisions.
	 */
	private long next = -1;

	/** The first key of the next step. */
	private byte[] position = {};

	/** The number of revisions already removed from the key at {@link #position}. */
	private int removedAtPosition;

	private List<Runnable> waiting = new ArrayList<>();

	private List<Runnable> waitingForNext = new ArrayList<>();

	/**
	 * Creates an idle instance.
	 * @param hashes stores the hash of each compaction
	 * @param whenReady called on any thread when {@link #isReady} becomes true
	 * @param replaced called for each replaced state of a key
	 * @param metrics counts the removed revisions
	 */
	public Compaction(CompactionHashes hashes, Runnable whenReady, Replaced replaced, CompactionMetrics metrics) {
		this.metrics = metrics;
		this.hashes = hashes;
		this.whenReady = whenReady;
		this.replaced = replaced;
	}

	/** Resumes a compaction that was interrupted when the server stopped. */
	public void resume(long revision) {
		this.active = revision;
	}

	public void schedule(long revision, long previous, @Nullable Runnable whenDone) {
		if (!isActive()) {
			this.active = revision;
			this.previous = previous;
		}
		else {
			this.next = revision;
		}
		if (whenDone != null) {
			((this.next < 0) ? this.waiting : this.waitingForNext).add(whenDone);
		}
	}

	public boolean isActive() {
		return this.active >= 0;
	}

	/** The revision of the active compaction, or -1. */
	public long activeRevision() {
		return this.active;
	}

	/** Returns the callbacks of all compactions, and forgets them. */
	public List<Runnable> takeCallbacks() {
		List<Runnable> all = new ArrayList<>(this.waiting);
		all.addAll(this.waitingForNext);
		this.waiting.clear();
		this.waitingForNext.clear();
		return all;
	}

	/** Whether {@link #step} may be called. */
	public boolean isReady() {
		return isActive() && this.published && this.hashed.get();
	}

	/** Stops waiting for the hash of a published compaction. */
	public void skipHash() {
		if (this.published) {
			this.hashed.set(true);
		}
	}

	/** Called with each new view. */
	public void published(StoreView view) {
		if (!isActive() || this.published || this.active > view.compactRevision()) {
			return;
		}
		this.published = true;
		if (this.previous == NOT_HASHED) {
			skipHash();
			return;
		}
		AtomicBoolean ended = this.hashed;
		this.hashes.start(view, this.previous, this.active, ended::get, () -> {
			ended.set(true);
			this.whenReady.run();
		});
	}

	/**
	 * Removes up to {@code limit} revisions; the limit must be above 0. A key that has
	 * nothing to remove counts as one revision. Returns the callbacks to run after the
	 * batch has been written.
	 */
	public List<Runnable> step(TreeIndex.Editor index, WriteBatch batch, int limit) {
		long stepBegin = Histogram.begin();
		if (this.busyNanos < 0) {
			this.begin = stepBegin;
			this.busyNanos = 0;
		}
		boolean ended = remove(index, batch, limit);
		long nanos = Histogram.begin() - stepBegin;
		this.metrics.pauses().observe(nanos);
		this.busyNanos += nanos;
		return ended ? finish(batch) : List.of();
	}

	/**
	 * Removes up to {@code limit} revisions; returns whether the compaction is complete.
	 */
	private boolean remove(TreeIndex.Editor index, WriteBatch batch, int limit) {
		TreeIndex.Cursor cursor = index.peek().cursor(this.position);
		List<KeyIndex> done = new ArrayList<>();
		int left = limit;
		KeyIndex key = cursor.next();
		while (key != null && left > 0) {
			int removable = key.countCompactable(this.active);
			int end = Math.min(removable, this.removedAtPosition + left);
			left -= Math.max(1, end - this.removedAtPosition);
			for (int i = this.removedAtPosition; i < end; i++) {
				batch.delete(Bucket.KEY, key.storedKey(i));
			}
			if (end > this.removedAtPosition) {
				this.metrics.keys().add(end - this.removedAtPosition);
			}
			this.removedAtPosition = (end < removable) ? end : 0;
			if (end < removable) {
				break;
			}
			if (removable > 0) {
				done.add(key);
			}
			key = cursor.next();
		}
		for (int i = 0; i < done.size(); i++) {
			replace(done.get(i), index);
		}
		if (key == null) {
			return true;
		}
		this.position = key.key();
		return false;
	}

	private void replace(KeyIndex key, TreeIndex.Editor index) {
		KeyIndex left = key.compact(this.active);
		if (left == null) {
			index.remove(key.key());
		}
		else {
			index.put(left);
		}
		this.replaced.replaced(key, left);
	}

	private List<Runnable> finish(WriteBatch batch) {
		this.metrics.ended(this.begin, this.busyNanos);
		this.busyNanos = -1;
		batch.put(Bucket.META, MetaKeys.FINISHED_COMPACT_REV, Revision.encode(this.active, 0, false));
		this.hashes.finished(this.active);
		List<Runnable> done = this.waiting;
		this.active = this.next;
		this.previous = NOT_HASHED;
		this.published = false;
		this.hashed = new AtomicBoolean();
		this.next = -1;
		this.position = new byte[0];
		this.waiting = this.waitingForNext;
		this.waitingForNext = new ArrayList<>();
		return done;
	}

	/** Called whenever a compaction replaces or removes a key's state. */
	@FunctionalInterface
	public interface Replaced {

		void replaced(KeyIndex before, @Nullable KeyIndex after);

	}

}
