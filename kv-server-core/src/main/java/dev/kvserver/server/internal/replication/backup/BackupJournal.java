package dev.kvserver.server.internal.replication.backup;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.replication.apply.CommitListener;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.snapshot.StoredTables;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Keeps a member's changes until they are archived.
 * <p>
 * The store already has the history of the keys, and the {@link CompactionPacer} delays
 * its removal. But leases, users and roles have no history, and the log is truncated
 * early or does not exist at all. So each change to them is also written as a journal
 * entry, in the same write batch. Every member keeps a journal, so that a new or
 * restarted leader can continue where the archive ends.
 * <p>
 * Writes never wait for the archive. If the journal exceeds its size limit, it discards
 * its changes, and the backups have to begin again with a snapshot.
 * <p>
 * Only the apply thread may call the {@link CommitListener} methods. Any thread can call
 * the others.
 */
public final class BackupJournal implements CommitListener, CompactionPacer.Archive {

	/** The maximum total size of the journal entries in the storage. */
	private static final long MAX_BYTES = 32 << 20;

	/** The storage overhead per entry, in addition to its value. */
	private static final int ENTRY_BYTES = 116;

	private static final int DELETIONS_PER_COMMIT = 1_000;

	/** Changes can wait for their release while they take one of this many shares. */
	private static final int SHARES = 4;

	private final Storage storage;

	private final MvccStore store;

	private final long maxBytes;

	private final PositionTimes timedPositions;

	/** The journal has all changes after this position. */
	private volatile StorePosition floor;

	private volatile StorePosition released;

	/** The store has all changes of keys after this revision. */
	private volatile long removedRevision;

	/** Whether the entries take more than their share of {@link #maxBytes}. */
	private volatile boolean crowded;

	/** The index of the last entry that was published. */
	private volatile long lastIndex;

	private volatile StoreView view;

	private volatile BooleanSupplier live = () -> false;

	private long applyingIndex;

	/** The index of the last entry, published or not. */
	private long stagedIndex;

	private int stagedNumber;

	/** No entry is below this index. */
	private long firstIndex;

	private long bytes;

	private BackupJournal(Storage storage, MvccStore store, byte[] header, KvServerOptions options) {
		StoreView view = store.view();
		this.storage = storage;
		this.store = store;
		this.view = view;
		this.floor = JournalEntries.floor(header);
		this.released = this.floor;
		MemoryPlan plan = MemoryPlan.of(options);
		long quotaBytes = options.store().quotaBytes();
		long storedBytes = Math.min(MAX_BYTES, plan.bytes(MemoryShare.DATA) / 4);
		this.maxBytes = (quotaBytes > 0) ? Math.min(storedBytes, quotaBytes / 16) : storedBytes;
		this.timedPositions = new PositionTimes(options.clock(), positionOf(view));
		// It is unknown whether the removal of an unfinished compaction has begun.
		this.removedRevision = view.compactRevision();
		try (Storage.Scan scan = JournalEntries.scan(storage, 0, Long.MAX_VALUE)) {
			while (scan.next()) {
				this.stagedIndex = JournalEntries.index(scan.key());
				this.bytes += ENTRY_BYTES + scan.value().length;
			}
		}
		this.lastIndex = this.stagedIndex;
	}

	/**
	 * Opens or creates the journal. Must be called before the log is replayed. Blocks on
	 * the disk.
	 */
	public static BackupJournal open(Storage storage, MvccStore store, KvServerOptions options) {
		byte[] header = storage.get(Bucket.META, JournalEntries.HEADER);
		if (header == null) {
			header = JournalEntries.header(positionOf(store.view()));
			try (WriteBatch batch = storage.newBatch()) {
				batch.put(Bucket.META, JournalEntries.HEADER, header);
				storage.write(batch);
			}
		}
		return new BackupJournal(storage, store, header, options);
	}

	/**
	 * Deletes the journal when a member runs without backups, since the journal would
	 * miss the changes of this run.
	 */
	public static void delete(Storage storage) {
		if (storage.get(Bucket.META, JournalEntries.HEADER) == null) {
			return;
		}
		try (WriteBatch batch = storage.newBatch();
				Storage.Scan scan = JournalEntries.scan(storage, 0, Long.MAX_VALUE)) {
			batch.delete(Bucket.META, JournalEntries.HEADER);
			while (scan.next()) {
				batch.delete(Bucket.META, scan.key());
			}
			storage.write(batch);
		}
	}

	private static StorePosition positionOf(StoreView view) {
		return new StorePosition(view.appliedIndex(), view.revision());
	}

	/** Sets the condition that distinguishes live changes from replayed ones. */
	public void liveWhile(BooleanSupplier condition) {
		this.live = condition;
	}

	/** Returns the newest view that the journal has caught up with. */
	public StoreView view() {
		return this.view;
	}

	/** See {@link BackupSource#position()}. */
	public StorePosition position() {
		return positionOf(this.view);
	}

	/** See {@link BackupSource#backlog}. */
	public BackupSource.@Nullable Backlog backlog(StorePosition after) {
		StorePosition position = this.timedPositions.position();
		boolean changed = position.revision() > after.revision()
				|| (position.index() > after.index() && Math.max(this.lastIndex, this.floor.index()) > after.index());
		return changed ? this.timedPositions.backlog(after) : null;
	}

	/** See {@link BackupSource#changes}. */
	public BackupSource.@Nullable Changes changes(StorePosition after, long maxSize) {
		List<TimedPosition> times = this.timedPositions.take(after, maxSize);
		StorePosition end = times.get(times.size() - 1).position();
		Storage.Scan entries = JournalEntries.scan(this.storage, after.index() + 1, end.index());
		Storage.Scan keys = this.storage.scan(Bucket.KEY, Revision.encode(after.revision() + 1, 0, false),
				Revision.encode(Math.max(after.revision(), end.revision()) + 1, 0, false));
		// Open the scans first, then read the lower bounds. The bounds advance before
		// anything is deleted, so they reveal whether the scans are missing changes.
		boolean complete = after.index() >= this.floor.index() && after.revision() >= this.removedRevision;
		BackupSource.Changes changes = new BackupSource.Changes() {

			@Override
			public List<TimedPosition> timedPositions() {
				return times;
			}

			@Override
			public void forEach(Consumer<StoredChange> consumer) {
				while (entries.next()) {
					consumer.accept(JournalEntries.read(entries));
				}
				while (keys.next()) {
					byte[] key = keys.key();
					consumer.accept(new StoredChange(StoredChange.Table.KEY, 0, Revision.decode(key).main(), key,
							keys.value()));
				}
			}

			@Override
			public void close() {
				entries.close();
				keys.close();
			}

		};
		if (!complete) {
			changes.close();
		}
		return complete ? changes : null;
	}

	/**
	 * See {@link BackupSource#release}. The released entries are deleted as part of later
	 * write batches.
	 */
	public void release(StorePosition archived) {
		this.released = archived;
		this.timedPositions.release(archived);
		this.store.wakeCompaction();
	}

	@Override
	public boolean needs(long compactRevision) {
		long archived = Math.max(this.floor.revision(), this.released.revision());
		// If there is a gap already, the backups begin again with a snapshot.
		return archived < compactRevision && archived >= this.removedRevision;
	}

	@Override
	public void removing(long compactRevision) {
		this.removedRevision = Math.max(this.removedRevision, compactRevision);
	}

	/**
	 * See {@link BackupSource#postponeRelease}. An early compaction keeps about half of
	 * the history, so it does not reach the newest share.
	 */
	public boolean postponeRelease() {
		StoreView now = this.view;
		return !this.crowded
				&& now.revision() - this.released.revision() <= (now.revision() - now.compactRevision()) / SHARES;
	}

	@Override
	public WriteBatch observe(WriteBatch batch) {
		return new CopyingBatch(batch);
	}

	@Override
	public void applying(long index) {
		this.applyingIndex = index;
	}

	@Override
	public void committing(long index) {
		StorePosition next = this.released;
		if (this.bytes > this.maxBytes && this.firstIndex > this.floor.index()) {
			next = new StorePosition(index, this.store.revision());
		}
		if (next.index() > this.floor.index() && next.index() <= index) {
			this.floor = next;
			this.store.batch().put(Bucket.META, JournalEntries.HEADER, JournalEntries.header(next));
		}
		// The entries of this batch are not in the storage yet.
		long obsolete = Math.min(this.floor.index(), this.view.appliedIndex());
		if (this.firstIndex <= obsolete) {
			this.firstIndex = (this.bytes > 0) ? deleteSome(obsolete) : obsolete + 1;
		}
	}

	/**
	 * Deletes a limited number of obsolete entries, and returns the index at which the
	 * next call continues.
	 */
	private long deleteSome(long obsolete) {
		try (Storage.Scan scan = JournalEntries.scan(this.storage, this.firstIndex, obsolete)) {
			for (int count = 0; scan.next(); count++) {
				if (count == DELETIONS_PER_COMMIT) {
					return JournalEntries.index(scan.key());
				}
				this.store.batch().delete(Bucket.META, scan.key());
				this.bytes -= ENTRY_BYTES + scan.value().length;
			}
		}
		return obsolete + 1;
	}

	@Override
	public void committed(StoreView view) {
		this.crowded = this.bytes > this.maxBytes / SHARES;
		if (view.revision() > this.view.revision() || this.stagedIndex > this.lastIndex) {
			this.timedPositions.add(positionOf(view), this.store.writtenBytes(), this.live.getAsBoolean());
			this.lastIndex = this.stagedIndex;
		}
		this.view = view;
	}

	/** Adds a journal entry for each change that belongs in a backup. */
	private final class CopyingBatch implements WriteBatch {

		private final WriteBatch batch;

		CopyingBatch(WriteBatch batch) {
			this.batch = batch;
		}

		@Override
		public void put(Bucket bucket, byte[] key, byte[] value) {
			this.batch.put(bucket, key, value);
			copy(bucket, key, value);
		}

		@Override
		public void delete(Bucket bucket, byte[] key) {
			this.batch.delete(bucket, key);
			copy(bucket, key, null);
		}

		private void copy(Bucket bucket, byte[] key, byte @Nullable [] value) {
			StoredChange.Table table = StoredTables.table(bucket);
			if (table != null) {
				BackupJournal journal = BackupJournal.this;
				journal.stagedNumber = (journal.stagedIndex == journal.applyingIndex) ? journal.stagedNumber + 1 : 0;
				journal.stagedIndex = journal.applyingIndex;
				byte[] entry = JournalEntries.value(journal.store.revision(), table, key, value);
				this.batch.put(Bucket.META, JournalEntries.key(journal.stagedIndex, journal.stagedNumber), entry);
				journal.bytes += ENTRY_BYTES + entry.length;
			}
		}

		@Override
		public int count() {
			return this.batch.count();
		}

		@Override
		public long sizeBytes() {
			return this.batch.sizeBytes();
		}

		@Override
		public void clear() {
			this.batch.clear();
		}

		@Override
		public void close() {
			this.batch.close();
		}

	}

}
