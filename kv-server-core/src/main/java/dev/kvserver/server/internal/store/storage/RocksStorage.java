package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Holder;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteOptions;

import dev.kvserver.api.Clock;
import dev.kvserver.server.failure.StorageException;

/**
 * The durable store, in RocksDB without its write-ahead log: the server's log has the
 * writes since the last {@link #flush()}. All column families are flushed together, so
 * that the applied index on disk always matches the data on disk.
 * <p>
 * Calling a closed RocksDB instance would crash the JVM, and with it the application.
 * Therefore, each call holds the store open. Closing waits for running calls, frees open
 * scans and pins, and makes later calls fail.
 */
public final class RocksStorage implements Storage {

	private final Path directory;

	private final RocksFiles files;

	private final RocksCorruption damage;

	private final RocksDB db;

	private final ColumnFamilyHandle keyFamily;

	private final ColumnFamilyHandle metaFamily;

	private final int metaFamilyId;

	private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);

	private final ReadOptions readOptions = new ReadOptions();

	private final FlushOptions flushOptions = new FlushOptions().setWaitForFlush(true);

	/**
	 * The options for a defragmentation, also used to cancel a running one. Files that
	 * RocksDB has already compacted are only compacted again if keys were deleted.
	 */
	private final CompactRangeOptions compactOptions = new CompactRangeOptions()
		.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kSkip)
		.setExclusiveManualCompaction(false);

	private final RocksCompactionThrottle merges;

	private final AtomicLong writes = new AtomicLong();

	private volatile boolean ending;

	/** Read-locked by calls, write-locked by {@link #close()}. */
	private final StampedLock closeLock = new StampedLock();

	/** Shared by all calls, so that holding the store allocates nothing. */
	private final Hold release = this.closeLock.asReadLock()::unlock;

	private final Set<RocksScan> scans = ConcurrentHashMap.newKeySet();

	private final Set<Snapshot> pins = ConcurrentHashMap.newKeySet();

	/**
	 * The native batches, tracked so that {@link #close()} can free them, since a failed
	 * engine does not clear its batch.
	 */
	private final Set<org.rocksdb.WriteBatch> nativeBatches = ConcurrentHashMap.newKeySet();

	private boolean closed;

	private RocksStorage(Path directory, RocksFiles files) {
		this.directory = directory;
		this.files = files;
		this.damage = new RocksCorruption(directory);
		this.db = files.db();
		this.keyFamily = files.keyFamily();
		this.metaFamily = files.metaFamily();
		this.metaFamilyId = this.metaFamily.getID();
		this.merges = new RocksCompactionThrottle(files.limiter()::setBytesPerSecond, this::newFiles, Clock.system());
	}

	/**
	 * Loads RocksDB's native library unless it is already loaded.
	 * @throws StorageException if it cannot be loaded
	 */
	public static void loadLibrary() {
		RocksLibrary.load();
	}

	/**
	 * Opens the store, or creates it. Blocks on the disk.
	 * @param directory the directory of its files, which is only used by the store
	 * @param options the options
	 * @return the store
	 * @throws StorageException if the native library cannot be loaded or the files cannot
	 * be opened
	 */
	public static RocksStorage open(Path directory, RocksOptions options) {
		RocksLibrary.requireFor(directory);
		try {
			return new RocksStorage(directory, RocksFiles.open(directory, options));
		}
		catch (RocksDBException ex) {
			throw new RocksCorruption(directory).failed("opening the store in " + directory, ex);
		}
	}

	/**
	 * Opens files that {@link #save} has created, only for reading, and verifies all
	 * their checksums. Blocks on the disk.
	 * @param directory the directory of the files, which is not changed
	 * @return the store
	 * @throws StorageException if a file is damaged, is missing or cannot be read
	 */
	public static RocksStorage openSaved(Path directory) {
		RocksLibrary.requireFor(directory);
		try {
			return new RocksStorage(directory, RocksFiles.openVerified(directory));
		}
		catch (RocksDBException ex) {
			throw new StorageException("verifying the files in " + directory + " failed: " + ex.getMessage(), ex);
		}
	}

	@Override
	public byte @Nullable [] get(Bucket bucket, byte[] key) {
		try (Hold _ = holdOpen()) {
			return this.db.get(family(bucket), this.readOptions, RocksKeys.stored(bucket, key));
		}
		catch (RocksDBException ex) {
			throw failed("read", ex);
		}
	}

	@Override
	public List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys) {
		try (Hold _ = holdOpen(); RocksMultiRead read = new RocksMultiRead(this.db, family(bucket))) {
			return read.get(keys.stream().map((key) -> RocksKeys.stored(bucket, key)).toList());
		}
		catch (RocksDBException ex) {
			throw failed("read", ex);
		}
	}

	@Override
	public byte @Nullable [] peek(Bucket bucket, byte[] key) {
		Holder<byte[]> found = new Holder<>();
		try (Hold _ = holdOpen()) {
			this.db.keyMayExist(family(bucket), this.readOptions, RocksKeys.stored(bucket, key), found);
			return found.getValue();
		}
	}

	@Override
	public Scan scan(Bucket bucket, byte[] from, byte @Nullable [] end) {
		return scan(bucket, from, end, null);
	}

	/** Scans the present state, or a pinned one. */
	Scan scan(Bucket bucket, byte[] from, byte @Nullable [] end, @Nullable Snapshot pin) {
		try (Hold _ = holdOpen()) {
			if (pin != null && !this.pins.contains(pin)) {
				throw new IllegalStateException("the pinned state is closed");
			}
			RocksScan scan = new RocksScan(this, this.db, family(bucket), bucket, from, end, pin);
			this.scans.add(scan);
			return scan;
		}
	}

	@Override
	public Pinned pin() {
		try (Hold _ = holdOpen()) {
			Snapshot pin = this.db.getSnapshot();
			this.pins.add(pin);
			return new RocksPin(this, pin);
		}
	}

	/** Releases a pinned state, unless the store was closed before. */
	void closePin(Snapshot pin) {
		try (Hold _ = hold()) {
			if (this.pins.remove(pin)) {
				this.db.releaseSnapshot(pin);
			}
		}
	}

	/** Frees a scan, unless the store was closed before. */
	void closeScan(RocksScan scan) {
		try (Hold _ = hold()) {
			if (this.scans.remove(scan)) {
				scan.free();
			}
		}
	}

	@Override
	public WriteBatch newBatch() {
		return new RocksWriteBatch(this, this.metaFamilyId);
	}

	/**
	 * Creates a native batch, which is freed at the latest when the store is closed. The
	 * caller must hold the store open.
	 */
	org.rocksdb.WriteBatch newNativeBatch(byte[] serialized) {
		org.rocksdb.WriteBatch batch = new org.rocksdb.WriteBatch(serialized);
		this.nativeBatches.add(batch);
		return batch;
	}

	/** Adds a put to a batch in native memory, or a delete if there is no value. */
	void addNative(RocksWriteBatch batch, Bucket bucket, byte[] key, byte @Nullable [] value) {
		try (Hold _ = holdOpen()) {
			if (value != null) {
				batch.toNative().put(family(bucket), RocksKeys.stored(bucket, key), value);
			}
			else {
				batch.toNative().delete(family(bucket), RocksKeys.stored(bucket, key));
			}
		}
		catch (RocksDBException ex) {
			throw failed("write", ex);
		}
	}

	/** Frees a batch, unless it has already been freed. */
	void free(org.rocksdb.WriteBatch batch) {
		if (this.nativeBatches.remove(batch)) {
			batch.close();
		}
	}

	@Override
	public void write(WriteBatch batch) {
		if (batch.count() == 0) {
			return;
		}
		this.writes.incrementAndGet();
		try (Hold _ = holdOpen()) {
			this.merges.writes(batch.sizeBytes());
			this.db.write(this.withoutLog, ((RocksWriteBatch) batch).toNative());
		}
		catch (RocksDBException ex) {
			throw failed("write", ex);
		}
	}

	@Override
	public void flush() {
		try (Hold _ = holdOpen()) {
			this.db.flush(this.flushOptions, List.of(this.keyFamily, this.metaFamily));
		}
		catch (RocksDBException ex) {
			throw failed("flush", ex);
		}
	}

	@Override
	public void save(Path target) {
		long written = checkpoint(target);
		try (RocksFiles saved = RocksFiles.openVerified(target)) {
			// RocksDB mistakes some corruption of its MANIFEST for the end of the file.
			if (saved.db().getLatestSequenceNumber() < written) {
				throw this.damage.found("the MANIFEST in " + this.directory + " lacks the last writes", null);
			}
		}
		catch (RocksDBException ex) {
			throw report("verifying the files", ex);
		}
	}

	/** Returns the sequence number of a write that the checkpoint has to contain. */
	private long checkpoint(Path target) {
		try (Hold _ = holdOpen(); Checkpoint checkpoint = Checkpoint.create(this.db)) {
			long written = this.db.getLatestSequenceNumber();
			checkpoint.createCheckpoint(target.toString());
			return written;
		}
		catch (RocksDBException ex) {
			throw failed("saving to " + target, ex);
		}
	}

	@Override
	public void onDamage(Consumer<String> listener) {
		this.damage.onFound(listener);
	}

	@Override
	public void verifyAfterDamage() {
		if (!this.damage.isMarked()) {
			return;
		}
		try (Hold _ = holdOpen()) {
			this.db.verifyChecksum();
			this.damage.unmark();
		}
		catch (RocksDBException ex) {
			throw failed("verifying the files", ex);
		}
	}

	@Override
	public void defragment() {
		try (Hold _ = holdOpen()) {
			try {
				this.merges.beginDefragmentation();
				this.db.compactRange(this.keyFamily, null, null, this.compactOptions);
				this.db.compactRange(this.metaFamily, null, null, this.compactOptions);
			}
			finally {
				this.merges.endDefragmentation();
			}
		}
		catch (RocksDBException ex) {
			if (!this.ending) {
				throw failed("defragment", ex);
			}
		}
	}

	/** Excludes files that are only kept for open iterators, such as a backup's. */
	@Override
	public long sizeBytes() {
		return sizeBytes(this.keyFamily) + sizeBytes(this.metaFamily);
	}

	@Override
	public long sizeInUseBytes(long historyBytes) {
		return Math.min(historyBytes, sizeBytes(this.keyFamily)) + sizeBytes(this.metaFamily);
	}

	private long sizeBytes(ColumnFamilyHandle family) {
		try (Hold _ = holdOpen()) {
			return this.db.getLongProperty(family, "rocksdb.live-sst-files-size")
					+ this.db.getLongProperty(family, "rocksdb.size-all-mem-tables");
		}
		catch (RocksDBException ex) {
			throw failed("reading the size", ex);
		}
	}

	/**
	 * The highest number of level-0 files in any column family. The store must be held
	 * open.
	 */
	private long newFiles() {
		String name = "rocksdb.num-files-at-level0";
		try {
			return Math.max(Long.parseLong(this.db.getProperty(this.keyFamily, name)),
					Long.parseLong(this.db.getProperty(this.metaFamily, name)));
		}
		catch (RocksDBException ex) {
			throw report("counting the files", ex);
		}
	}

	private ColumnFamilyHandle family(Bucket bucket) {
		return (bucket == Bucket.KEY) ? this.keyFamily : this.metaFamily;
	}

	/** The number of batches that were written. */
	long writes() {
		return this.writes.get();
	}

	/** Prevents the store from closing, and fails if it is closed. Not reentrant. */
	Hold holdOpen() {
		Hold held = hold();
		if (this.closed) {
			held.close();
			throw new StorageException("the store in " + this.directory + " is closed", null);
		}
		return held;
	}

	private Hold hold() {
		this.closeLock.asReadLock().lock();
		return this.release;
	}

	/**
	 * Reports the failure of a call that has released its hold. If the store has been
	 * closed since, the call fails like any later one, because the directory may already
	 * belong to another store.
	 */
	StorageException failed(String what, RocksDBException ex) {
		try (Hold _ = holdOpen()) {
			return report(what, ex);
		}
	}

	private StorageException report(String what, RocksDBException ex) {
		return this.damage.failed(what + " in the store in " + this.directory, ex);
	}

	private void cancelDefragment() {
		this.ending = true;
		try (Hold _ = hold()) {
			if (!this.closed) {
				this.compactOptions.setCanceled(true);
			}
		}
	}

	/**
	 * Waits for running calls and closes the store. Unflushed writes are flushed if
	 * possible. If not, the log still has them.
	 */
	@Override
	public void close() {
		cancelDefragment();
		long stamp = this.closeLock.writeLock();
		try {
			if (this.closed) {
				return;
			}
			this.closed = true;
			this.scans.forEach(RocksScan::free);
			this.scans.clear();
			this.pins.forEach(this.db::releaseSnapshot);
			this.pins.clear();
			this.nativeBatches.forEach(this::free);
			this.withoutLog.close();
			this.readOptions.close();
			this.flushOptions.close();
			this.compactOptions.close();
			this.files.close();
		}
		finally {
			this.closeLock.unlockWrite(stamp);
		}
	}

	/** Keeps the store from closing. Must be closed exactly once. */
	interface Hold extends AutoCloseable {

		@Override
		void close();

	}

}
