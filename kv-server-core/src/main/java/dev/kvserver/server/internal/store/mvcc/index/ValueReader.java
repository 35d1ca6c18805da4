package dev.kvserver.server.internal.store.mvcc.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;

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

	private static final int BATCH_BYTES = 128 << 10;

	/** More values are read faster in a batch, even if that takes another thread. */
	private static final int MAX_PEEKS = 32;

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
		return cached(key, keyValue(key.modRevision(), key.sub()));
	}

	/** Returns the {@link KeyValue} of a key that exists at a revision. */
	public KeyValue keyValue(KeyIndex key, long revision, boolean withValue) {
		if (key.modRevision() <= revision) {
			return withValue ? keyValue(key) : KeyValues.keyOnly(key);
		}
		int change = key.newestAtOrBelow(revision);
		return earlier(key.key(), keyValue(key.mainAt(change), key.subAt(change)), withValue);
	}

	/**
	 * Returns the {@link KeyValue}s of keys that exist at a revision. The storage is
	 * ordered by revision, so the changes that the index does not have are read in that
	 * order, which loads each of its blocks once.
	 * @param mapper is applied to each message as soon as it is read
	 * @return the results of the mapper, in the order of the keys
	 */
	public List<KeyValue> keyValues(List<KeyIndex> keys, long revision, boolean withValues,
			UnaryOperator<KeyValue> mapper) {
		KeyValue[] found = new KeyValue[keys.size()];
		List<Missing> missing = new ArrayList<>();
		int peeks = 0;
		for (int i = 0; i < found.length; i++) {
			KeyIndex key = keys.get(i);
			boolean latest = key.modRevision() <= revision;
			if ((latest && (!withValues || key.peekValue() != null))
					|| (this.inMemory && (this.storage.isInHeap() || peeks++ < MAX_PEEKS))) {
				found[i] = mapper.apply(keyValue(key, revision, withValues));
			}
			else if (this.inMemory) {
				throw new NotInMemoryException();
			}
			else {
				int change = key.newestAtOrBelow(revision);
				missing.add(new Missing(key.mainAt(change), (int) key.subAt(change), i, key.key(),
						key.key().length + (int) key.valueBytesAt(change), latest ? key : null));
			}
		}
		Collections.sort(missing);
		int next = 0;
		while (next < missing.size()) {
			List<byte[]> batch = new ArrayList<>();
			long bytes = 0;
			for (int i = next; i < missing.size() && bytes < BATCH_BYTES; i++) {
				batch.add(Revision.encode(missing.get(i).main(), missing.get(i).sub(), false));
				bytes += KeyIndex.CHANGE_BYTES + missing.get(i).dataBytes();
			}
			for (byte[] stored : this.storage.getAll(Bucket.KEY, batch)) {
				Missing each = missing.get(next++);
				KeyValue kv = (stored != null) ? KeyValues.decode(each.main(), each.sub(), stored)
						: keyValue(each.main(), each.sub());
				KeyIndex latest = each.latest();
				found[each.place()] = mapper
					.apply((latest != null) ? cached(latest, kv) : earlier(each.key(), kv, withValues));
			}
		}
		return Arrays.asList(found);
	}

	/** Shares the index's key, so that the garbage collector has less to copy. */
	private static KeyValue earlier(byte[] key, KeyValue stored, boolean withValue) {
		KeyValue.Builder message = stored.toBuilder().setKey(Bytes.wrap(key));
		return withValue ? KeyValues.inPieces(message.build()) : message.clearValue().build();
	}

	private KeyValue cached(KeyIndex key, KeyValue stored) {
		if (key.canCache()) {
			this.cache.fill(key, Bytes.of(stored.getValue()));
		}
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

	/**
	 * A change that has to be read, and its place in the result. It repeats fields of the
	 * index, because visiting the index in the order of revisions misses the CPU's cache.
	 *
	 * @param latest the state that can cache the value; {@code null} for an earlier
	 * change
	 */
	@SuppressWarnings("ArrayRecordComponent") // never compared
	private record Missing(long main, int sub, int place, byte[] key, int dataBytes,
			@Nullable KeyIndex latest) implements Comparable<Missing> {

		@Override
		public int compareTo(Missing other) {
			return (this.main != other.main) ? Long.compare(this.main, other.main)
					: Integer.compare(this.sub, other.sub);
		}

	}

	/** The changes of the current batch, which the storage does not have yet. */
	public interface Staged {

		byte @Nullable [] find(long main, long sub);

	}

}
