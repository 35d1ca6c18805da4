package dev.kvserver.server.internal.store.mvcc;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.internal.store.mvcc.view.StoreEvent;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;

/**
 * A write transaction. All its changes share one main revision, which is the store's next
 * revision. A transaction without changes leaves the store's revision as it is. A
 * transaction sees its own changes. It cannot be rolled back, so all checks must come
 * first. Apply thread only.
 */
public final class WriteTxn extends TxnRead {

	private final MvccStore store;

	private final long beginRevision;

	/** The events, or {@code null} if the batch has become too large to keep them. */
	private @Nullable List<StoreEvent> events = new ArrayList<>(1);

	private int changes;

	WriteTxn(MvccStore store) {
		this.store = store;
		this.beginRevision = store.revision();
	}

	/**
	 * The revision that reads in this transaction report.
	 * @return the revision at which the transaction began, or the next revision once the
	 * transaction has made a change
	 */
	@Override
	public long revision() {
		return (this.changes == 0) ? this.beginRevision : this.beginRevision + 1;
	}

	@Override
	public long oldestFor(long wanted) {
		return this.store.compactRevision();
	}

	@Override
	protected TreeIndex index() {
		return this.store.stagedIndex();
	}

	@Override
	protected ValueReader values() {
		return this.store.stagedValues();
	}

	@Override
	public @Nullable KeyIndex find(byte[] key) {
		KeyIndex found = this.store.entry(key);
		return (found != null && found.isLive()) ? found : null;
	}

	/**
	 * Puts a key.
	 * @param key the key; must not be changed afterwards
	 * @param value the value; must not be changed afterwards
	 * @param lease the lease ID, 0 for none
	 * @return the previous live state, or {@code null}
	 */
	public @Nullable KeyIndex put(byte[] key, byte[] value, long lease) {
		return put(key, value, lease, false);
	}

	/**
	 * Puts a key again with its current value.
	 * @param before the key's live state, as read by this transaction
	 * @param lease the lease ID, 0 for none
	 */
	public void putAgain(KeyIndex before, long lease) {
		put(before.key(), Bytes.of(keyValue(before).getValue()), lease, true);
	}

	private @Nullable KeyIndex put(byte[] key, byte[] value, long lease, boolean copied) {
		this.store.operations().put(key.length + (long) value.length);
		long main = this.beginRevision + 1;
		int sub = this.changes;
		KeyIndex before = this.store.entry(key);
		KeyIndex after = (before != null) ? before.put(main, sub, lease, value.length)
				: KeyIndex.first(key, main, sub, main, 1, lease, value.length);
		addEvent(after, value, before);
		this.store.stagePut(after, before, value, copied);
		return (before != null && before.isLive()) ? before : null;
	}

	/**
	 * Deletes a key.
	 * @param before the key's live state, as read by this transaction
	 */
	public void delete(KeyIndex before) {
		KeyIndex after = before.delete(this.beginRevision + 1, this.changes);
		addEvent(after, null, before);
		this.store.stageDelete(after, before);
	}

	private void addEvent(KeyIndex after, byte @Nullable [] value, @Nullable KeyIndex before) {
		this.changes++;
		if (this.store.isBatchLarge()) {
			this.events = null;
		}
		else if (this.events != null) {
			this.events.add(this.store.newEvent(after, value, stateBeforeTxn(before, this.events)));
		}
	}

	/**
	 * Returns the key's live state before this transaction. Watchers get it as the
	 * previous value of each change, even if the transaction changes the key several
	 * times.
	 */
	private @Nullable KeyIndex stateBeforeTxn(@Nullable KeyIndex before, List<StoreEvent> earlier) {
		if (before == null || before.modRevision() <= this.beginRevision) {
			return (before != null && before.isLive()) ? before : null;
		}
		return earlier.get(before.sub()).previous();
	}

	@Override
	public void noteRange() {
		this.store.operations().range();
	}

	/** Counts one delete operation in the metrics, however many keys it deletes. */
	public void noteDelete() {
		this.store.operations().delete();
	}

	/**
	 * Adds the operations so far to the metrics, where they count as a separate
	 * transaction.
	 */
	public void noteEnd() {
		this.store.operations().end();
	}

	/** Ends the transaction and adds its changes to the current batch. */
	public void end() {
		if (this.changes > 0) {
			this.store.advance(this.events);
		}
	}

}
