package dev.kvserver.jdbc.internal;

import java.util.HashSet;
import java.util.Set;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.jdbc.internal.log.HeapCapacity;
import dev.kvserver.proto.databasepb.CopySizes;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.proto.databasepb.SnapshotPart;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.KeyCost;
import dev.kvserver.server.internal.store.mvcc.Revision;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/**
 * Fills a storage with the parts of a snapshot, from the last one to the first. In that
 * order the newest change of each key comes first, so the history can be left out without
 * ever being in memory.
 */
final class SnapshotContent {

	/** What a hash takes in the set. */
	private static final long ENTRY_BYTES = 104;

	private final Storage target;

	private final boolean withHistory;

	/** The hashes of the keys of which a change was seen, but not yet the creation. */
	private final Set<HashCode> seen = new HashSet<>();

	/** The index of the keys that were kept without their history. */
	private long indexBytes;

	private long deletionBytes;

	private long lastRevision;

	SnapshotContent(Storage target, boolean withHistory) {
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

	/**
	 * Like a compaction, this keeps the deletions of the last revision, up to a limit.
	 */
	private boolean keeps(byte[] storedKey, KeyValue change) {
		long revision = Revision.decode(storedKey).main();
		this.lastRevision = Math.max(this.lastRevision, revision);
		HashCode key = hash(change.getKey());
		boolean newest = this.seen.add(key);
		if (change.getVersion() == 1) {
			// Only a deletion can precede it.
			this.seen.remove(key);
		}
		boolean deletion = Revision.isTombstone(storedKey);
		if (revision == this.lastRevision && this.deletionBytes < HeapCapacity.DELETION_BYTES_MAX) {
			this.deletionBytes += deletion ? (long) storedKey.length + change.getKey().size() : 0;
			return true;
		}
		boolean live = newest && !deletion;
		this.indexBytes += live ? KeyCost.unleasedIndexBytes(change.getKey().size()) : 0;
		return live;
	}

	/** Begins the header for a storage that has no index yet. */
	static SnapshotHeader.Builder measure(Storage.Pinned content, HeapCapacity capacity) {
		Set<Long> keyHashes = new HashSet<>();
		long sizeBytes = 0;
		long heapBytes = 0;
		long indexBytes = 0;
		for (Bucket bucket : Bucket.values()) {
			try (Storage.Scan scan = content.scan(bucket)) {
				while (scan.next()) {
					byte[] value = scan.value();
					sizeBytes += (long) MemoryStorage.OVERHEAD_BYTES + scan.key().length + value.length;
					heapBytes += scan.key().length + MemoryStorage.heapBytesOf(value.length);
					if (bucket == Bucket.KEY) {
						ByteString key = parse(Bytes.wrap(value)).getKey();
						long hash = hash(key).asLong();
						indexBytes += keyHashes.contains(hash) ? KeyCost.OLDER_CHANGE_BYTES
								: KeyCost.unleasedIndexBytes(key.size());
						// Content that will be refused must not fill the heap first.
						if (capacity.holds(indexBytes)) {
							keyHashes.add(hash);
						}
					}
				}
			}
		}
		return SnapshotHeader.newBuilder()
			.setSizeBytes(sizeBytes)
			.setHeapBytes(heapBytes)
			.setCopy(CopySizes.newBuilder().setHeapBytes(indexBytes));
	}

	private static HashCode hash(ByteString key) {
		return Hashing.sha256().hashBytes(key.asReadOnlyByteBuffer());
	}

	private static KeyValue parse(ByteString stored) {
		try {
			return KeyValue.parseFrom(stored);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new DatabaseStoreException("The snapshot in the database has a change that cannot be read", ex);
		}
	}

	/** Returns the memory that loading takes so far, or that the index will take. */
	long heapBytes() {
		return Math.max(this.indexBytes, this.target.heapBytes() + this.seen.size() * ENTRY_BYTES);
	}

}
