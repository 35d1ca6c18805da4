package dev.kvserver.server.internal.store.mvcc;

/** Reads one published view. Any thread. */
final class ReadTxn extends TxnRead {

	private final StoreView view;

	private final ValueReader values;

	private int ranges;

	ReadTxn(StoreView view, ValueReader values) {
		this.view = view;
		this.values = values;
	}

	@Override
	public long revision() {
		return this.view.revision();
	}

	@Override
	public long compactRevision() {
		return this.view.compactRevision();
	}

	@Override
	public void noteRange() {
		this.ranges++;
	}

	/** The number of range operations so far. */
	int ranges() {
		return this.ranges;
	}

	@Override
	TreeIndex index() {
		return this.view.index();
	}

	@Override
	ValueReader values() {
		return this.values;
	}

}
