package dev.kvserver.jdbc.internal.log;

import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.proto.databasepb.SnapshotHeader;

/**
 * The heap that the data may take on one kind of instance: those with the values in
 * memory, or those with a copy in a directory. All sizes are as that kind counts them.
 * <p>
 * While only the other kind runs, this size does not apply, and the data can outgrow it.
 * It is remembered with the data of that moment, so that a rollback needs no more heap
 * than before, unless the data has grown.
 *
 * @param bytes the size, 0 until the first instance of the kind has joined
 * @param leftDataBytes the data when only the other kind remained, 0 while the size
 * applies
 */
record KindSize(long bytes, long leftDataBytes) {

	static KindSize of(SnapshotHeader header, boolean copy) {
		return copy ? new KindSize(header.getCopy().getLimitBytes(), header.getCopy().getLeftDataBytes())
				: new KindSize(header.getLimitBytes(), header.getLeftDataBytes());
	}

	boolean applies() {
		return this.leftDataBytes == 0;
	}

	/**
	 * Returns the lowest size at which data is as safe from eviction as under this one.
	 */
	long neededBytes(long dataBytes) {
		long ample = BudgetBounds.AMPLE_FACTOR * dataBytes;
		if (applies()) {
			return Math.min(this.bytes, ample);
		}
		double growth = Math.max(1, (double) dataBytes / this.leftDataBytes);
		return (this.bytes == 0) ? ample : Math.min((long) (growth * this.bytes), ample);
	}

	/** Returns this size for a time in which only the other kind runs. */
	KindSize left(long dataBytes) {
		return applies() ? new KindSize(this.bytes, Math.max(1, dataBytes)) : this;
	}

}
