package dev.kvserver.server.internal.store.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the values of many keys. Where the keys follow each other closely, an iterator
 * steps from one to the next, which is several times faster than looking each of them up.
 * It stops at a large gap, a missing key or a failure. The next few keys are then looked
 * up, which also reports the failure. The store must be held open.
 */
final class RocksMultiRead implements AutoCloseable {

	/** The number of keys for which it pays to position the iterator. */
	private static final int LOOKUPS = 32;

	/** A lookup costs as much as this many steps. */
	private static final int STEPS_PER_LOOKUP = 5;

	/** The largest gap between two keys that the iterator crosses. */
	private static final int MAX_STEPS = 24;

	private final RocksDB db;

	private final ColumnFamilyHandle family;

	private final ReadOptions options = new ReadOptions();

	private @Nullable RocksIterator iterator;

	RocksMultiRead(RocksDB db, ColumnFamilyHandle family) {
		this.db = db;
		this.family = family;
		// One step could otherwise pass millions of deleted keys.
		this.options.setMaxSkippableInternalKeys(MAX_STEPS);
	}

	/**
	 * Returns the values in the order of the keys, and {@code null} for a missing one.
	 */
	List<byte @Nullable []> get(List<byte[]> keys) throws RocksDBException {
		List<byte @Nullable []> values = new ArrayList<>(keys.size());
		while (values.size() < keys.size()) {
			if (keys.size() - values.size() >= LOOKUPS) {
				step(keys, values);
			}
			List<byte[]> next = keys.subList(values.size(), Math.min(keys.size(), values.size() + LOOKUPS));
			if (!next.isEmpty()) {
				lookUp(next, values);
			}
		}
		return values;
	}

	/**
	 * RocksDB's Java API returns {@code null} for a key that it has failed to read along
	 * with others, unless a checksum is wrong. Only a single read reports each failure.
	 */
	private void lookUp(List<byte[]> keys, List<byte @Nullable []> values) throws RocksDBException {
		List<byte[]> found = this.db.multiGetAsList(this.options, Collections.nCopies(keys.size(), this.family), keys);
		for (int i = 0; i < keys.size(); i++) {
			values.add((found.get(i) != null) ? found.get(i) : this.db.get(this.family, this.options, keys.get(i)));
		}
	}

	private void step(List<byte[]> keys, List<byte @Nullable []> values) {
		if (this.iterator == null) {
			this.iterator = this.db.newIterator(this.family, this.options);
		}
		RocksIterator at = this.iterator;
		at.seek(keys.get(values.size()));
		for (int steps = STEPS_PER_LOOKUP; steps > 0 && values.size() < keys.size() && at.isValid(); steps--) {
			if (Arrays.equals(at.key(), keys.get(values.size()))) {
				values.add(at.value());
				steps = Math.min(MAX_STEPS, steps + STEPS_PER_LOOKUP);
			}
			at.next();
		}
	}

	@Override
	public void close() {
		if (this.iterator != null) {
			this.iterator.close();
		}
		this.options.close();
	}

}
