package dev.kvserver.server.internal.store.storage;

import org.rocksdb.Snapshot;

/**
 * The state of the whole database at one time.
 */
final class RocksPin implements Storage.Pinned {

	/** The store, which releases the snapshot at the latest when it is closed. */
	private final RocksStorage storage;

	private final Snapshot snapshot;

	RocksPin(RocksStorage storage, Snapshot snapshot) {
		this.storage = storage;
		this.snapshot = snapshot;
	}

	@Override
	public Storage.Scan scan(Bucket bucket) {
		return this.storage.scan(bucket, new byte[0], null, this.snapshot);
	}

	@Override
	public void close() {
		this.storage.closePin(this.snapshot);
	}

}
