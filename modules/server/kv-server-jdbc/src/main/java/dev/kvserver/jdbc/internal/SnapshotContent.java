package dev.kvserver.jdbc.internal;

import java.util.HashSet;
import java.util.Set;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.jdbc.internal.log.QuotaCheck;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.proto.databasepb.SnapshotPart;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.index.KeyCost;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/** The content of a snapshot in a storage that has no index yet. */
final class SnapshotContent {

	private SnapshotContent() {
	}

	static void add(SnapshotPart part, Storage target) {
		Bucket bucket = Bucket.valueOf(part.getBucket());
		try (WriteBatch batch = target.newBatch()) {
			for (int i = 0; i < part.getKeysCount(); i++) {
				batch.put(bucket, part.getKeys(i).toByteArray(), part.getValues(i).toByteArray());
			}
			target.write(batch);
		}
	}

	/** Begins the header with the estimated sizes. */
	static SnapshotHeader.Builder measure(Storage.Pinned content, QuotaCheck check) {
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
						long hash = Hashing.sha256().hashBytes(key.asReadOnlyByteBuffer()).asLong();
						indexBytes += keyHashes.contains(hash) ? KeyCost.OLDER_CHANGE_BYTES
								: KeyCost.unleasedIndexBytes(key.size());
						heapBytes += keyHashes.contains(hash) ? 0 : KeyCost.deletionBytes(key.size());
						// Stop collecting hashes once the content is too large, so that
						// it does not fill the heap before it is rejected.
						if (check.canLoad(indexBytes)) {
							keyHashes.add(hash);
						}
					}
				}
			}
		}
		return SnapshotHeader.newBuilder()
			.setSizeBytes(sizeBytes)
			.setHeapBytes(heapBytes + indexBytes)
			.setIndexBytes(indexBytes);
	}

	private static KeyValue parse(ByteString stored) {
		try {
			return KeyValue.parseFrom(stored);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new DatabaseStoreException("The snapshot in the database has a change that cannot be read", ex);
		}
	}

}
