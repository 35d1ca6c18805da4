package dev.kvserver.server.internal.store.mvcc.index;

/**
 * The state of a deleted key. It stores the revision of the deletion, and reads the key's
 * history from the previous state instead of holding a copy.
 * <p>
 * This keeps a tombstone small. A single request can delete all keys, and their previous
 * states stay in memory until the deletion is published. A {@code FullKeyIndex} for each
 * deletion would more than double the size of the index during that time.
 */
final class Tombstone extends KeyIndex {

	/** The heap size of an instance. */
	static final int BYTES = 32;

	private final FullKeyIndex before;

	Tombstone(FullKeyIndex before, long main, int sub) {
		super(before.key(), main, sub);
		this.before = before;
	}

	@Override
	FullKeyIndex full() {
		return new FullKeyIndex(key(), modRevision(), sub(), 0, 0, 0, 0, this.before.appended(), olderCount());
	}

	@Override
	public int olderCount() {
		return this.before.olderCount() + 1;
	}

	@Override
	public long older(int i) {
		if (i < 2 * this.before.olderCount()) {
			return this.before.older(i);
		}
		return (i % 2 == 0) ? this.before.modRevision() : this.before.latestDetails();
	}

	@Override
	long olderHeapBytes() {
		return BYTES + this.before.olderHeapBytes();
	}

}
