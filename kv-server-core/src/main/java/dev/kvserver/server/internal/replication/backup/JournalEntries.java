package dev.kvserver.server.internal.replication.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The storage format of the journal. The journal is stored in {@link Bucket#META}, which
 * is excluded from snapshots and hashes. The floor is the position after which the
 * journal has all changes.
 *
 * <pre>
 *   journal                   index and revision of the floor
 *   journal/ index number     revision, table, whether deleted, length of the key, key, value
 * </pre>
 */
final class JournalEntries {

	static final byte[] HEADER = "journal".getBytes(StandardCharsets.US_ASCII);

	private static final byte[] PREFIX = "journal/".getBytes(StandardCharsets.US_ASCII);

	private static final int FIXED_BYTES = Long.BYTES + 2 + Integer.BYTES;

	private JournalEntries() {
	}

	static byte[] header(StorePosition floor) {
		return ByteBuffer.allocate(2 * Long.BYTES).putLong(floor.index()).putLong(floor.revision()).array();
	}

	static StorePosition floor(byte[] header) {
		ByteBuffer in = ByteBuffer.wrap(header);
		return new StorePosition(in.getLong(), in.getLong());
	}

	static byte[] key(long index, int number) {
		return ByteBuffer.allocate(PREFIX.length + Long.BYTES + Integer.BYTES)
			.put(PREFIX)
			.putLong(index)
			.putInt(number)
			.array();
	}

	static long index(byte[] key) {
		return ByteBuffer.wrap(key).getLong(PREFIX.length);
	}

	static byte[] value(long revision, StoredChange.Table table, byte[] key, byte @Nullable [] value) {
		ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + key.length + ((value != null) ? value.length : 0));
		out.putLong(revision).put((byte) table.code()).put((byte) ((value != null) ? 0 : 1));
		out.putInt(key.length).put(key);
		return ((value != null) ? out.put(value) : out).array();
	}

	static StoredChange read(Storage.Scan scan) {
		byte[] stored = scan.value();
		ByteBuffer in = ByteBuffer.wrap(stored);
		long revision = in.getLong();
		StoredChange.Table table = requireNonNull(StoredChange.Table.of(in.get()));
		boolean deleted = in.get() != 0;
		int keyEnd = FIXED_BYTES + in.getInt();
		return new StoredChange(table, index(scan.key()), revision, Arrays.copyOfRange(stored, FIXED_BYTES, keyEnd),
				deleted ? null : Arrays.copyOfRange(stored, keyEnd, stored.length));
	}

	/** Opens a scan over the entries between two indexes, both inclusive. */
	static Storage.Scan scan(Storage storage, long first, long last) {
		return storage.scan(Bucket.META, key(first, 0), key(Math.max(first, last), (first <= last) ? -1 : 0));
	}

}
