package dev.kvserver.server.internal.store.mvcc.view;

import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;

/** Reads one published view. Any thread. */
public final class ReadTxn extends TxnRead {

	private final StoreView view;

	private final ValueReader values;

	private int ranges;

	public ReadTxn(StoreView view, ValueReader values) {
		this.view = view;
		this.values = values;
	}

	@Override
	public long revision() {
		return this.view.revision();
	}

	@Override
	public long oldestFor(long wanted) {
		return this.view.oldestFor(wanted);
	}

	@Override
	public void noteRange() {
		this.ranges++;
	}

	/** The number of range operations so far. */
	public int ranges() {
		return this.ranges;
	}

	@Override
	protected TreeIndex index() {
		return this.view.index();
	}

	@Override
	protected ValueReader values() {
		return this.values;
	}

}
