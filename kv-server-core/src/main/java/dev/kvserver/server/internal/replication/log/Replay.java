package dev.kvserver.server.internal.replication.log;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

/**
 * Passes on the entries of a replay in batches of limited size.
 */
final class Replay implements RecordSink<InternalRaftRequest> {

	private static final int BATCH_ENTRIES = 1_000;

	private static final int BATCH_BYTES = 256 << 10;

	private final CommitSink sink;

	private List<LogEntry> batch = new ArrayList<>();

	private long batchBytes;

	Replay(CommitSink sink) {
		this.sink = sink;
	}

	@Override
	public void record(long index, long term, InternalRaftRequest request) {
		this.batch.add(new LogEntry(index, term, request, null));
		this.batchBytes += request.getSerializedSize();
		if (this.batch.size() >= BATCH_ENTRIES || this.batchBytes >= BATCH_BYTES) {
			flush();
		}
	}

	/** Passes the current batch on. */
	void flush() {
		if (!this.batch.isEmpty()) {
			this.sink.committed(this.batch);
			this.batch = new ArrayList<>();
			this.batchBytes = 0;
		}
	}

}
