package dev.kvserver.server.internal.store.mvcc.compaction;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.mvcc.view.BackgroundJobs;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hashes of the latest compactions. Clients request them with HashKV to detect
 * differences between the members' histories. Each hash includes the revisions that the
 * compaction removes.
 * <p>
 * etcd computes the hash during the removal. Here a background thread computes it before
 * the removal, since reading the whole history would block the apply thread. Corresponds
 * to etcd's {@code mvcc/hash.go}.
 */
public final class CompactionHashes {

	private static final int MAX_COUNT = 10;

	private static final Logger logger = LoggerFactory.getLogger(CompactionHashes.class);

	private final BackgroundJobs jobs;

	/** The latest hashes, sorted by revision. */
	private volatile List<KvHash> newest = List.of();

	/** The hash of a compaction that is not finished yet. */
	private volatile @Nullable KvHash pending;

	public CompactionHashes(BackgroundJobs jobs) {
		this.jobs = jobs;
	}

	/**
	 * Starts computing the hash of a compaction. Apply thread.
	 * @param view a view that includes the compaction
	 * @param previous the previous compact revision; its removal is complete
	 * @param at the revision of the compaction; nothing has been removed for it yet
	 * @param skipped whether the removal has begun without the hash
	 * @param whenDone called on the hashing thread when the removal may begin
	 */
	void start(StoreView view, long previous, long at, BooleanSupplier skipped, Runnable whenDone) {
		this.jobs.start((stopped) -> {
			try {
				compute(view, previous, at, () -> stopped.getAsBoolean() || skipped.getAsBoolean());
			}
			finally {
				whenDone.run();
			}
		}, whenDone);
	}

	private void compute(StoreView view, long previous, long at, BooleanSupplier stopped) {
		try {
			int hash = new KvHasher(view, previous, at).computeForCompaction(stopped);
			if (!stopped.getAsBoolean()) {
				this.pending = new KvHash(hash, at, previous, view.revision());
			}
		}
		catch (StorageException ex) {
			logger.warn("The history up to the compaction at revision {} could not be hashed", at, ex);
		}
	}

	/** Publishes the hash of a compaction after its removal is complete. */
	void finished(long at) {
		KvHash hash = this.pending;
		this.pending = null;
		if (hash != null && hash.revision() == at) {
			List<KvHash> hashes = new ArrayList<>(this.newest);
			hashes.add(hash);
			int surplus = Math.max(0, hashes.size() - MAX_COUNT);
			this.newest = List.copyOf(hashes.subList(surplus, hashes.size()));
		}
	}

	/**
	 * The hash of the compaction at exactly this revision, or {@code null}. Any thread.
	 */
	public @Nullable KvHash find(long revision) {
		return this.newest.stream().filter((hash) -> hash.revision() == revision).findFirst().orElse(null);
	}

}
