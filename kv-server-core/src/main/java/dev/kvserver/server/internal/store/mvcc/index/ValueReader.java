package dev.kvserver.server.internal.store.mvcc.index;

import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values of revisions: in the index, among the changes of the current batch, or
 * in the storage. Any thread; only the apply thread sees the current batch.
 */
public final class ValueReader {

	private final Storage storage;

	private final ValueCache cache;

	private final Staged staged;

	private final boolean inMemory;

	public ValueReader(Storage storage, ValueCache cache, Staged staged) {
		this(storage, cache, staged, false);
	}

	private ValueReader(Storage storage, ValueCache cache, Staged staged, boolean inMemory) {
		this.storage = storage;
		this.cache = cache;
		this.staged = staged;
		this.inMemory = inMemory;
	}

	/**
	 * Returns a reader that throws a {@link NotInMemoryException} instead of reading from
	 * the disk.
	 */
	public ValueReader inMemory() {
		return new ValueReader(this.storage, this.cache, this.staged, true);
	}

	/** Returns the {@link KeyValue} for a live key's latest change. */
	public KeyValue keyValue(KeyIndex key) {
		byte[] value = key.cachedValue();
		if (value != null) {
			return KeyValues.message(key, value);
		}
		KeyValue stored = keyValue(key.modRevision(), key.sub());
		this.cache.fill(key, Bytes.of(stored.getValue()));
		return (key.peekValue() != null) ? stored : KeyValues.inPieces(stored);
	}

	/** Caches a value that will probably be read, if there is space. */
	public void keep(KeyIndex key, byte[] value) {
		this.cache.fill(key, value);
	}

	/** Returns the {@link KeyValue} for the change at a revision. */
	public KeyValue keyValue(Revision at) {
		return KeyValues.inPieces(keyValue(at.main(), at.sub()));
	}

	private KeyValue keyValue(long main, long sub) {
		byte[] storedKey = Revision.encode(main, sub, false);
		byte[] stored = this.inMemory ? this.storage.peek(Bucket.KEY, storedKey)
				: this.storage.get(Bucket.KEY, storedKey);
		if (stored == null) {
			stored = this.staged.find(main, sub);
		}
		if (stored == null) {
			throw this.inMemory ? new NotInMemoryException() : new StaleViewException();
		}
		return KeyValues.decode(main, sub, stored);
	}

	public Storage storage() {
		return this.storage;
	}

	/** The changes of the current batch, which the storage does not have yet. */
	public interface Staged {

		byte @Nullable [] find(long main, long sub);

	}

}
