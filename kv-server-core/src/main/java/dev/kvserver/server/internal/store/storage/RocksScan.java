package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import dev.kvserver.api.Clock;

import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Iterates over one bucket, either as it was when the scan was opened or in a pinned
 * state. Scans do not fill the block cache, which is for single reads.
 */
final class RocksScan implements Storage.Scan {

	/**
	 * The read-ahead size for a pinned state, which is read in full and would otherwise
	 * need one system call per block. A larger size would not fit into the CPU cache.
	 */
	private static final int READ_AHEAD_BYTES = 128 << 10;

	private final RocksStorage storage;

	private final byte[] from;

	/** The length of the bucket's prefix. */
	private final int skipped;

	private final ReadOptions options;

	private final @Nullable Slice end;

	private final RocksIterator iterator;

	private ByteBuffer borrowed = ByteBuffer.allocate(0);

	private final ScanThrottle throttle;

	private boolean started;

	private boolean valid;

	private boolean closed;

	/** Must be called while the store is held open. */
	RocksScan(RocksStorage storage, RocksDB db, ColumnFamilyHandle family, Bucket bucket, byte[] from,
			byte @Nullable [] end, @Nullable Snapshot snapshot) {
		this.storage = storage;
		this.throttle = new ScanThrottle(storage::writes, Clock.system(), LockSupport::parkNanos);
		this.from = RocksKeys.stored(bucket, from);
		this.skipped = this.from.length - from.length;
		byte[] storedEnd = RocksKeys.storedEnd(bucket, end);
		this.end = (storedEnd != null) ? new Slice(storedEnd) : null;
		this.options = new ReadOptions().setFillCache(false);
		if (snapshot != null) {
			this.options.setSnapshot(snapshot).setReadaheadSize(READ_AHEAD_BYTES);
		}
		if (this.end != null) {
			this.options.setIterateUpperBound(this.end);
		}
		this.iterator = db.newIterator(family, this.options);
	}

	@Override
	public boolean next() {
		try (RocksStorage.Hold _ = this.storage.holdOpen()) {
			requireOpen();
			if (!this.started) {
				this.started = true;
				this.iterator.seek(this.from);
			}
			else if (this.valid) {
				this.iterator.next();
			}
			this.valid = this.iterator.isValid();
			if (this.valid) {
				return true;
			}
			this.iterator.status();
			return false;
		}
		catch (RocksDBException ex) {
			throw this.storage.failed("scan", ex);
		}
	}

	@Override
	public byte[] key() {
		try (RocksStorage.Hold _ = this.storage.holdOpen()) {
			requireEntry();
			byte[] key = this.iterator.key();
			return (this.skipped == 0) ? key : Arrays.copyOfRange(key, this.skipped, key.length);
		}
	}

	@Override
	public byte[] value() {
		try (RocksStorage.Hold _ = this.storage.holdOpen()) {
			requireEntry();
			return this.iterator.value();
		}
	}

	@Override
	public ByteBuffer borrowValue() {
		this.throttle.read(this.borrowed.limit());
		try (RocksStorage.Hold _ = this.storage.holdOpen()) {
			requireEntry();
			int length = this.iterator.value(this.borrowed.array());
			if (length > this.borrowed.capacity()) {
				this.borrowed = ByteBuffer.wrap(this.iterator.value());
			}

			return this.borrowed.clear().limit(length);
		}
	}

	private void requireEntry() {
		requireOpen();
		if (!this.valid) {
			throw new NoSuchElementException();
		}
	}

	private void requireOpen() {
		if (this.closed) {
			throw new IllegalStateException("the scan is closed");
		}
	}

	@Override
	public void close() {
		this.storage.closeScan(this);
	}

	/** Called while the store is held open or being closed. */
	void free() {
		if (!this.closed) {
			this.closed = true;
			this.iterator.close();
			this.options.close();
			if (this.end != null) {
				this.end.close();
			}
		}
	}

}
