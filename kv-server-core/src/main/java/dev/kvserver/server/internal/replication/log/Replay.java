package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.store.storage.Disk;

/**
 * Replays the entries of an intact log, in batches of limited size.
 */
final class Replay {

	private static final int BATCH_ENTRIES = 1_000;

	private static final int BATCH_BYTES = 256 << 10;

	private final RecordReplay<InternalRaftRequest> records;

	private final CommitSink sink;

	private List<LogEntry> batch = new ArrayList<>();

	private long batchBytes;

	Replay(Disk disk, long afterIndex, CommitSink sink) {
		this.records = new RecordReplay<>(disk, afterIndex, InternalRaftRequest.parser(), this::entry);
		this.sink = sink;
	}

	/** Replays one segment. */
	void segment(Path path) {
		this.records.segment(path);
	}

	private void entry(long index, long term, InternalRaftRequest request) {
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
