package dev.kvserver.server.internal.store.storage;

import org.rocksdb.Snapshot;

/**
 * The state of the whole database at one time.
 *
 * @param storage the store, which releases the snapshot at the latest when it is closed
 * @param snapshot the state
 */
record RocksPin(RocksStorage storage, Snapshot snapshot) implements Storage.Pinned {

	@Override
	public Storage.Scan scan(Bucket bucket) {
		return this.storage.scan(bucket, new byte[0], null, this.snapshot);
	}

	@Override
	public void close() {
		this.storage.closePin(this.snapshot);
	}

}
