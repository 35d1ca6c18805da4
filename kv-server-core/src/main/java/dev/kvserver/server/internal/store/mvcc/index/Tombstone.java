package dev.kvserver.server.internal.store.mvcc.index;

/**
 * The state of a key after its deletion. One revision can delete all keys, and readers
 * need the previous states until it is published. New full states would more than double
 * the index meanwhile. So this one refers to the previous state for the history.
 */
final class Tombstone extends KeyIndex {

	/** The size of this object. */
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
		return (i % 2 == 0) ? this.before.modRevision() : this.before.latestSecond();
	}

	@Override
	long olderHeapBytes() {
		return BYTES + this.before.olderHeapBytes();
	}

}
