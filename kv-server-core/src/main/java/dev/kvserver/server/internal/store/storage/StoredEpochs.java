package dev.kvserver.server.internal.store.storage;

import java.nio.charset.StandardCharsets;

import com.google.common.primitives.Longs;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.proto.replicapb.EpochState;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.backup.EpochHistory;

/** The {@link EpochHistory} in {@link Bucket#META}. Writes of keys do not change it. */
public final class StoredEpochs {

	/**
	 * The key in the store. Snapshots omit this key, so that they match etcd's snapshots.
	 */
	private static final byte[] KEY = "epochs".getBytes(StandardCharsets.US_ASCII);

	private static final byte[] OTHER_WRITES = "epochWrites".getBytes(StandardCharsets.US_ASCII);

	private StoredEpochs() {
	}

	/** Blocks on the disk. */
	public static EpochState read(Storage storage) {
		byte[] stored = storage.get(Bucket.META, KEY);
		try {
			return (stored != null) ? EpochState.parseFrom(stored) : EpochState.getDefaultInstance();
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("the stored epochs cannot be read", ex);
		}
	}

	/** Returns {@link EpochPosition#otherWrites()}. Blocks on the disk. */
	public static long readOtherWrites(Storage storage) {
		byte[] stored = storage.get(Bucket.META, OTHER_WRITES);
		return (stored != null) ? Longs.fromByteArray(stored) : 0;
	}

	public static void putOtherWrites(WriteBatch batch, long count) {
		batch.put(Bucket.META, OTHER_WRITES, Longs.toByteArray(count));
	}

	public static void put(WriteBatch batch, EpochState state) {
		batch.put(Bucket.META, KEY, state.toByteArray());
	}

}
