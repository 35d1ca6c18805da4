package dev.kvserver.server.internal.store.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;

import dev.kvserver.server.internal.store.mvcc.compaction.CompactionMarks;
import dev.kvserver.server.internal.store.mvcc.index.SkippedRevisions;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.mvcc.checkpoint.Checkpoints;
import dev.kvserver.server.internal.store.mvcc.checkpoint.IndexLoader;
import dev.kvserver.server.internal.store.mvcc.compaction.Compaction;
import dev.kvserver.server.internal.store.mvcc.compaction.CompactionHashes;
import dev.kvserver.server.internal.store.mvcc.compaction.HashQuery;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.store.mvcc.index.Footprint;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.store.mvcc.index.KeyCost;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.NotInMemoryException;
import dev.kvserver.server.internal.store.mvcc.index.ReplacedStates;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.SizeCounters;
import dev.kvserver.server.internal.store.mvcc.index.StagedChanges;
import dev.kvserver.server.internal.store.mvcc.index.StaleViewException;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueCache;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.internal.store.mvcc.view.BackgroundJobs;
import dev.kvserver.server.internal.store.mvcc.view.EventBatch;
import dev.kvserver.server.internal.store.mvcc.view.RangeChunk;
import dev.kvserver.server.internal.store.mvcc.view.RangeReader;
import dev.kvserver.server.internal.store.mvcc.view.ReadTxn;
import dev.kvserver.server.internal.store.mvcc.view.StoreEvent;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.StoreMetrics;

/**
 * All keys and their history. Only the apply thread changes the store. That thread
 * executes the transactions of a batch of requests, commits them with a single write to
 * the storage, and then publishes a new {@link StoreView} with a volatile write. All
 * other threads read views.
 * <p>
 * Corresponds to etcd's {@code mvcc/kvstore.go} and {@code kvstore_txn.go}.
 */
public final class MvccStore implements AutoCloseable {

	/**
	 * Once a batch reaches one of these limits, it no longer keeps events in memory. Nor
	 * does it keep values that a put copies from the key's previous state.
	 */
	private static final int MAX_KEPT_CHANGES = 32_768;

	private static final int MAX_KEPT_BYTES = 3 << 20;

	/** Beyond this number of skips, the history is compacted to forget the oldest. */
	private static final int MAX_SKIPS = 1_000;

	private final Storage storage;

	private final MvccOptions options;

	private final ValueCache cache;

	private final StoreMetrics metrics = new StoreMetrics();

	private final TxnOperations operations = new TxnOperations(this.metrics.operations());

	private final StagedChanges staged = new StagedChanges();

	private final ValueReader stagedValues;

	private final ValueReader publishedValues;

	private final ValueReader valuesInMemory;

	private final WriteBatch batch;

	private final TreeIndex.Editor index;

	private final ReplacedStates replaced;

	private final BackgroundJobs jobs;

	private final CompactionHashes hashes;

	private final Compaction compaction;

	private final @Nullable Checkpoints checkpoints;

	private final long checkpointRevision;

	private final SizeCounters sizes;

	/**
	 * The batch that {@link #batch()} returns to other components. It may be wrapped by
	 * an observer.
	 */
	private WriteBatch sharedBatch;

	private long writtenBytes;

	private List<EventBatch> events = new ArrayList<>();

	private long revision;

	private long compactRevision;

	private SkippedRevisions skipped;

	private boolean indexChanged;

	private volatile Footprint footprint;

	private int stagedChanges;

	private long puts;

	private volatile HistorySize historySize;

	private volatile StoreView view;

	private volatile Runnable whenCompacting = () -> {
	};

	private MvccStore(Storage storage, MvccOptions options, Executor background, @Nullable CheckpointFile checkpoint) {
		IndexLoader.Loaded loaded = IndexLoader.load(storage, AppliedIndex.readTerm(storage), checkpoint);
		this.storage = storage;
		this.options = options;
		this.cache = new ValueCache(options.valueCacheBytes());
		this.replaced = new ReplacedStates(this.cache);
		this.stagedValues = new ValueReader(storage, this.cache, this.staged);
		this.publishedValues = new ValueReader(storage, this.cache, (main, sub) -> null);
		this.valuesInMemory = this.publishedValues.inMemory();
		this.batch = storage.newBatch();
		this.sharedBatch = this.batch;
		this.index = loaded.index().edit();
		this.revision = loaded.revision();
		this.compactRevision = loaded.compactions().scheduled();
		this.skipped = loaded.compactions().skipped();
		this.jobs = new BackgroundJobs(background);
		this.hashes = new CompactionHashes(this.jobs);
		this.compaction = new Compaction(this.hashes, this::wakeCompaction, this::compacted, this.metrics.compaction());
		this.compaction.resume(loaded.compactions().unfinished());
		this.checkpoints = (checkpoint != null) ? new Checkpoints(checkpoint, storage, this.jobs, loaded) : null;
		this.checkpointRevision = loaded.checkpointRevision();
		this.sizes = new SizeCounters(loaded.index());
		measure();
		this.view = newView(loaded.index(), AppliedIndex.read(storage), AppliedIndex.readTerm(storage));
		this.compaction.published(this.view);
	}

	/**
	 * Opens the store and builds the index from the storage. Blocks on the disk.
	 * @param storage the open storage
	 * @param options the limits
	 * @param background runs background jobs, at most two at a time; each job may read
	 * the whole storage
	 * @param checkpoint the file for checkpoints of the index, {@code null} for none
	 * @return the store, not yet owned by any thread
	 */
	public static MvccStore open(Storage storage, MvccOptions options, Executor background,
			@Nullable CheckpointFile checkpoint) {
		return new MvccStore(storage, options, background, checkpoint);
	}

	/**
	 * Sets the callback to run when {@link #isCompacting} becomes true. Must be called
	 * before the apply thread starts.
	 * @param whenCompacting called on any thread; must not block
	 */
	public void onCompacting(Runnable whenCompacting) {
		this.whenCompacting = whenCompacting;
	}

	/** Wakes the thread that removes compacted revisions. Any thread. */
	public void wakeCompaction() {
		this.whenCompacting.run();
	}

	/**
	 * Adds a dynamic limit to the value cache, on top of the configured limit. Must be
	 * called before the apply thread starts.
	 * @param freeBytes returns the number of bytes that remain available after
	 * subtracting {@link #heapBytes()}. It is called after each commit and must not
	 * return a negative number
	 */
	public void limitValues(LongSupplier freeBytes) {
		this.cache.limit(freeBytes);
	}

	/**
	 * The store's memory use. Excludes cached values, and includes the reserve that is
	 * needed to delete all keys at once. Any thread.
	 * @return the estimated number of bytes
	 */
	public long heapBytes() {
		return this.footprint.heapBytes(this.storage.isInHeap());
	}

	/**
	 * Returns the memory and storage cost of a leased key, excluding its value. Any
	 * thread.
	 */
	public KeyCost keyCost(int keyLength) {
		return KeyCost.of(keyLength, this.storage.isInHeap());
	}

	/** The logical sizes after the last commit. Any thread. */
	public Footprint footprint() {
		return this.footprint;
	}

	/**
	 * The size that the storage would have after a defragmentation. Any thread.
	 * @return the estimated number of bytes, at most {@link Storage#sizeBytes()}
	 */
	public long sizeInUseBytes() {
		HistorySize size = this.historySize;
		return this.storage.sizeInUseBytes(size.liveBytes() + size.obsoleteBytes());
	}

	/** The sizes of current data and of history after the last commit. Any thread. */
	public HistorySize historySize() {
		return this.historySize;
	}

	private void measure() {
		this.footprint = this.sizes.footprint(this.storage);
		this.historySize = new HistorySize(this.revision, this.compactRevision, this.compaction.isActive(),
				this.sizes.liveBytes(), this.sizes.obsoleteBytes(), this.sizes.obsoleteIndexBytes());
	}

	/** The latest published view. Any thread. */
	public StoreView view() {
		return this.view;
	}

	/**
	 * Reads one part of a range in key order, up to the request's limit. Any thread;
	 * blocks on the disk for values that are not in memory.
	 * @param pinned the view that all parts are read from
	 * @param request the request; its key is the first key of this part
	 * @param maxBytes the size limit for the part's keys and values. It can end the part
	 * before the request's limit is reached, but a part always has at least one key
	 * @return the part
	 * @throws dev.kvserver.api.EtcdException {@code FUTURE_REV} or {@code COMPACTED}. The
	 * revision also counts as compacted if the compaction is newer than the {@code
	 * pinned} view
	 */
	public RangeChunk chunk(StoreView pinned, RangeRequest request, long maxBytes) {
		long revision = (request.getRevision() > 0) ? request.getRevision() : pinned.revision();
		if (revision < this.view.oldestFor(revision)) {
			throw EtcdError.COMPACTED.exception();
		}
		TxnOperations.count(this.metrics.operations(), 1, 0);
		try {
			return new RangeReader(pinned.index(), pinned.values(), pinned.revision(), pinned.compactRevision(),
					request, ResponseMemory.uncounted(Long.MAX_VALUE))
				.readChunk(maxBytes);
		}
		catch (StaleViewException ex) {
			throw EtcdError.COMPACTED.exception();
		}
	}

	/**
	 * Reads the latest view. If a compaction removes data during the read, the read is
	 * retried on a newer view. Any thread; blocks on the disk for values that are not in
	 * memory.
	 * @param <T> the type of the result
	 * @param reader the read operation; it may run more than once and must not have side
	 * effects
	 * @return the result
	 */
	public <T> T read(Function<TxnRead, T> reader) {
		return readView((now) -> countingReads(new ReadTxn(now, now.values()), reader));
	}

	/**
	 * Reads the latest view, and retries on a newer view if a compaction removes values
	 * during the read.
	 */
	public <T> T readView(Function<StoreView, T> reader) {
		while (true) {
			StoreView now = this.view;
			try {
				return reader.apply(now);
			}
			catch (StaleViewException ex) {
				if (this.view == now) {
					throw new IllegalStateException("a value is missing at revision " + now.revision(), ex);
				}
			}
		}
	}

	/**
	 * Reads the latest view from memory only. Any thread; does not block.
	 * @param <T> the type of the result
	 * @param reader the read operation; it may have to be repeated and must not have side
	 * effects
	 * @return the result, or {@code null} if a value is not in memory, in which case the
	 * caller should use {@link #read}
	 */
	public <T> @Nullable T readInMemory(Function<TxnRead, T> reader) {
		try {
			return countingReads(new ReadTxn(this.view, this.valuesInMemory), reader);
		}
		catch (NotInMemoryException ex) {
			return null;
		}
	}

	private <T> T countingReads(ReadTxn txn, Function<TxnRead, T> reader) {
		try {
			T result = reader.apply(txn);
			countReads(txn);
			return result;
		}
		catch (EtcdException ex) {
			countReads(txn);
			throw ex;
		}
	}

	private void countReads(ReadTxn txn) {
		TxnOperations.count(this.metrics.operations(), txn.ranges(), 0);
	}

	/**
	 * Hashes the stored history. Any thread. Reads the whole history from the disk,
	 * unless the hash is already known. The store keeps the hashes for the exact
	 * revisions of the last 10 finished compactions, even after those revisions are
	 * compacted. Each of these hashes includes the revisions that its compaction removed.
	 * @param atRevision the last revision to hash, 0 for the current one; a negative
	 * revision returns the hash of an empty history, as in etcd
	 * @return the hash
	 * @throws dev.kvserver.api.EtcdException {@code COMPACTED} or {@code FUTURE_REV}
	 */
	public KvHash hash(long atRevision) {
		KvHash known = this.hashes.find(atRevision);
		if (known != null) {
			return new KvHash(known.hash(), known.revision(), known.compactRevision(), this.view.revision());
		}
		return computeHash(atRevision);
	}

	/**
	 * Like {@link #hash}, but always reads the history. Use this method to compare two
	 * stores: as in etcd, the hash that a compaction has recorded can differ from the
	 * hash that is computed for the same history.
	 */
	public KvHash computeHash(long atRevision) {
		long begin = Histogram.begin();
		KvHash hash = HashQuery.compute(atRevision, this::view);
		this.metrics.revisionHashes().end(begin);
		return hash;
	}

	/**
	 * Begins a transaction. Apply thread; the previous transaction must have ended.
	 * @return the transaction, which sees all applied changes
	 */
	public WriteTxn begin() {
		this.operations.end();
		return new WriteTxn(this);
	}

	/**
	 * The batch that the next {@link #commit} writes. Other components use it for changes
	 * that must be written atomically with the store's changes. Apply thread.
	 */
	public WriteBatch batch() {
		return this.sharedBatch;
	}

	/** Wraps {@link #batch()}. Must be called before the first change. */
	public void observeBatch(UnaryOperator<WriteBatch> observer) {
		this.sharedBatch = observer.apply(this.batch);
	}

	/** The total size of all key changes since the store was opened. Apply thread. */
	public long writtenBytes() {
		return this.writtenBytes;
	}

	/** The current revision, published or not. Apply thread. */
	public long revision() {
		return this.revision;
	}

	/**
	 * The compact revision that log entries see, published or not. It counts each skip as
	 * a compaction, so that an entry has the same result whether or not a member has kept
	 * the history. Apply thread.
	 * @return the revision, -1 for none
	 */
	public long compactRevision() {
		return Math.max(this.compactRevision, this.skipped.end());
	}

	/** The number of puts and deletes since the last {@link #commit}. Apply thread. */
	public int stagedChanges() {
		return this.stagedChanges;
	}

	/** The number of puts since the store was opened. Apply thread. */
	public long puts() {
		return this.puts;
	}

	/**
	 * Writes and publishes all changes since the last commit. Apply thread.
	 * @param appliedIndex the last log entry applied
	 * @param appliedTerm its term
	 * @return the new view
	 */
	public StoreView commit(long appliedIndex, long appliedTerm) {
		AppliedIndex.put(this.batch, appliedIndex, appliedTerm);
		StoreView last = this.view;
		if (this.compactRevision != last.compactRevision() || this.skipped.end() != last.skipped().end()
				|| (this.skipped.end() > 0 && appliedTerm != last.appliedTerm())) {
			CompactionMarks.put(this.batch, this.compactRevision, this.skipped, appliedTerm);
		}
		this.operations.end();
		long begin = Histogram.begin();
		this.storage.write(this.batch);
		this.metrics.commits().end(begin);
		this.batch.clear();
		TreeIndex published = this.indexChanged ? this.index.snapshot() : this.view.index();
		this.indexChanged = false;
		StoreView next = newView(published, appliedIndex, appliedTerm);
		this.view = next;
		int changes = this.stagedChanges;
		this.staged.clear();
		this.stagedChanges = 0;
		measure();
		this.cache.published(published, changes);
		this.replaced.retire();
		this.compaction.published(next);
		if (this.checkpoints != null) {
			this.checkpoints.published(next, changes, this.compaction.isActive());
		}
		return next;
	}

	private void compacted(KeyIndex before, @Nullable KeyIndex left) {
		this.sizes.compacted(before, left);
		this.replaced.add(before, left);
	}

	/**
	 * Returns the events since the last call. Apply thread; after {@link #commit}.
	 * @return the events of each revision, in order. The events of very large revisions
	 * are omitted and have to be read from the storage
	 */
	public List<EventBatch> takeEvents() {
		List<EventBatch> taken = this.events;
		this.events = new ArrayList<>();
		return taken;
	}

	/**
	 * Makes history below a revision unreadable; {@link #compactSome} removes it. Apply
	 * thread.
	 * @param at the revision to compact at
	 * @param whenDone called on the apply thread when the removal has been written
	 * @throws dev.kvserver.api.EtcdException {@code COMPACTED} or {@code FUTURE_REV}
	 */
	public void compact(long at, @Nullable Runnable whenDone) {
		if (at <= this.compactRevision) {
			throw EtcdError.COMPACTED.exception();
		}
		if (at > this.revision) {
			throw EtcdError.FUTURE_REV.exception();
		}
		long oldest = this.skipped.ceiling(at);
		this.compaction.schedule(oldest, this.compactRevision, whenDone);
		// Count a range operation to match etcd's metrics: etcd reads a key here to get
		// the current revision.
		this.operations.range();
		this.compactRevision = oldest;
		this.skipped = this.skipped.compactedAt(oldest);
	}

	/**
	 * Advances the store to a higher revision. As in etcd, the new revision survives a
	 * restart because it is stored as the compact revision. Apply thread.
	 * @param next a revision above the current one
	 * @param keepHistory whether the earlier revisions stay readable, instead of being
	 * compacted
	 */
	public void skipTo(long next, boolean keepHistory) {
		long last = this.revision;
		this.revision = next;
		if (keepHistory || last == 1) {
			this.skipped = this.skipped.plus(last, next);
		}
		if (!keepHistory || last == 1) {
			compact(next, null);
		}
		else if (this.skipped.skips().size() > MAX_SKIPS) {
			compact(this.skipped.skips().get(1).next(), null);
		}
	}

	/** Whether {@link #compactSome} has anything to do. Apply thread. */
	public boolean isCompacting() {
		return this.compaction.isReady();
	}

	/**
	 * Lets the removal of compacted revisions begin, without waiting for their hash. If
	 * the hash is not complete yet, no hash is recorded for the compaction. Apply thread;
	 * after {@link #commit}.
	 * @return whether {@link #compactSome} has anything to do
	 */
	public boolean expediteCompaction() {
		this.compaction.skipHash();
		return isCompacting();
	}

	/** The compaction that is removed next, or -1 for none. Apply thread. */
	public long removingRevision() {
		return this.compaction.activeRevision();
	}

	/**
	 * Returns the callbacks that wait for a removal, and forgets them. Apply thread.
	 */
	public List<Runnable> takeCompactionCallbacks() {
		return this.compaction.takeCallbacks();
	}

	/** The most revisions that one call of {@link #compactSome} removes. */
	public int removalsPerStep() {
		return this.options.compactionBatchLimit();
	}

	/**
	 * Removes a limited number of compacted revisions. Apply thread; a {@link #commit}
	 * must follow.
	 * @return the callbacks to run after that commit
	 */
	public List<Runnable> compactSome() {
		if (!isCompacting()) {
			return List.of();
		}
		this.indexChanged = true;
		return this.compaction.step(this.index, this.batch, removalsPerStep());
	}

	/**
	 * Passes each live key with a lease to a consumer. Must be called before any change.
	 * @param consumer receives the key and the lease ID
	 */
	public void forEachAttached(ObjLongConsumer<byte[]> consumer) {
		TreeIndex.Cursor cursor = this.view.index().liveCursor(new byte[0]);
		for (KeyIndex key = cursor.next(); key != null; key = cursor.next()) {
			if (key.lease() != 0) {
				consumer.accept(key.key(), key.lease());
			}
		}
	}

	/**
	 * Stops the background jobs and writes a checkpoint. Must be called after the apply
	 * thread has ended and before the storage is closed; blocks on the disk.
	 */
	@Override
	public void close() {
		abandon();
		if (this.checkpoints != null) {
			this.checkpoints.close(this.view);
		}
	}

	/**
	 * Stops the background jobs. Unlike {@link #close()}, this method writes no
	 * checkpoint. Use it if the index may be corrupt.
	 */
	public void abandon() {
		this.jobs.close();
	}

	public StoreMetrics metrics() {
		return this.metrics;
	}

	TxnOperations operations() {
		return this.operations;
	}

	@Nullable KeyIndex entry(byte[] key) {
		return this.index.get(key);
	}

	TreeIndex stagedIndex() {
		return this.index.peek();
	}

	ValueReader stagedValues() {
		return this.stagedValues;
	}

	/** The revision of the checkpoint that the store was opened from, 0 for none. */
	public long checkpointRevision() {
		return this.checkpointRevision;
	}

	boolean isCompactionHashKnown(long revision) {
		return this.hashes.find(revision) != null;
	}

	ValueCache cache() {
		return this.cache;
	}

	/**
	 * Whether the batch has grown far beyond its usual size, which a single log entry can
	 * cause.
	 */
	boolean isBatchLarge() {
		return this.stagedChanges >= MAX_KEPT_CHANGES || this.staged.sizeBytes() >= MAX_KEPT_BYTES;
	}

	/**
	 * Adds a put to the index, the batch and the cache.
	 * @param copied whether the value was copied from {@code before}. A copied value is
	 * not part of the request, so the request size limit does not apply to it
	 */
	void stagePut(KeyIndex after, @Nullable KeyIndex before, byte[] value, boolean copied) {
		byte[] stored = KeyValues.encode(after, value);
		stage(after, before, stored, false);
		this.puts++;
		if (copied && before != null && isBatchLarge()) {
			this.staged.addCopy(after.modRevision(), after.sub(),
					() -> KeyValues.encode(after, Bytes.of(this.stagedValues.keyValue(before).getValue())));
		}
		else {
			this.staged.add(after.modRevision(), after.sub(), stored);
		}
		if (before != null && before.peekValue() != null) {
			this.cache.added(after, value);
		}
	}

	/** Adds a delete to the index and the batch. */
	void stageDelete(KeyIndex after, KeyIndex before) {
		stage(after, before, KeyValues.encodeTombstone(after.key()), true);
	}

	private void stage(KeyIndex after, @Nullable KeyIndex before, byte[] stored, boolean tombstone) {
		this.index.put(after);
		this.indexChanged = true;
		this.sizes.changed(before, after);
		this.writtenBytes += after.latestStoredBytes();
		this.stagedChanges++;
		if (before != null) {
			this.replaced.add(before, null);
		}
		this.batch.put(Bucket.KEY, Revision.encode(after.modRevision(), after.sub(), tombstone), stored);
	}

	StoreEvent newEvent(KeyIndex current, byte @Nullable [] value, @Nullable KeyIndex previous) {
		return new StoreEvent(this.publishedValues, current, value, previous);
	}

	/**
	 * Ends a transaction that changed keys. {@code changes} is {@code null} if the events
	 * were not kept.
	 */
	void advance(@Nullable List<StoreEvent> changes) {
		this.revision++;
		if (changes != null) {
			this.events.add(new EventBatch(this.revision, changes));
		}
	}

	private StoreView newView(TreeIndex published, long appliedIndex, long appliedTerm) {
		return new StoreView(this.publishedValues, published, this.revision, this.compactRevision, this.skipped,
				appliedIndex, appliedTerm);
	}

}
