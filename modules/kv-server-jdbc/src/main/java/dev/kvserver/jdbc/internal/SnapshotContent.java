package dev.kvserver.jdbc.internal;

import java.util.HashSet;
import java.util.Set;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import dev.kvserver.proto.databasepb.SnapshotPart;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.mvcc.Revision;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/**
 * Fills a storage with the parts of a snapshot, from the last one to the first. In that
 * order the newest change of each key comes first, so the history can be left out without
 * ever being in memory.
 */
final class SnapshotContent {

	/** What a key takes in the set, besides its bytes. */
	private static final int ENTRY_BYTES = 88;

	private final MemoryStorage target;

	private final boolean withHistory;

	/** The keys of which a change was seen, but not yet the creation. */
	private final Set<ByteString> seen = new HashSet<>();

	private long seenBytes;

	private long lastRevision;

	SnapshotContent(MemoryStorage target, boolean withHistory) {
		this.target = target;
		this.withHistory = withHistory;
	}

	void add(SnapshotPart part) {
		Bucket bucket = Bucket.valueOf(part.getBucket());
		try (WriteBatch batch = this.target.newBatch()) {
			for (int i = part.getKeysCount() - 1; i >= 0; i--) {
				byte[] key = part.getKeys(i).toByteArray();
				if (this.withHistory || bucket != Bucket.KEY || keeps(key, parse(part.getValues(i)))) {
					batch.put(bucket, key, part.getValues(i).toByteArray());
				}
			}
			this.target.write(batch);
		}
	}

	/** Like a compaction, this keeps the deletions of the last revision. */
	private boolean keeps(byte[] storedKey, KeyValue change) {
		long revision = Revision.decode(storedKey).main();
		this.lastRevision = Math.max(this.lastRevision, revision);
		long bytes = ENTRY_BYTES + (long) change.getKey().size();
		boolean newest = this.seen.add(change.getKey());
		this.seenBytes += newest ? bytes : 0;
		if (change.getVersion() == 1) {
			// Only a deletion can precede it.
			this.seen.remove(change.getKey());
			this.seenBytes -= bytes;
		}
		return revision == this.lastRevision || (newest && !Revision.isTombstone(storedKey));
	}

	private static KeyValue parse(ByteString stored) {
		try {
			return KeyValue.parseFrom(stored);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("The snapshot in the database has a change that cannot be read", ex);
		}
	}

	/** Returns the memory that loading takes so far. */
	long heapBytes() {
		return this.target.heapBytes() + this.seenBytes;
	}

}
