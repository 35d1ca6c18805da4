package dev.kvserver.server.internal.store.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.store.bolt.BoltFormatException;
import dev.kvserver.server.internal.store.bolt.BoltReader;
import dev.kvserver.server.internal.store.storage.Bucket;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** The parts of the store that a backup contains, in the store and in snapshot files. */
public final class StoredTables {

	private static final int SECTOR_BYTES = 512;

	private StoredTables() {
	}

	/** Returns the bucket of the store for a table. */
	public static Bucket bucket(StoredChange.Table table) {
		return requireNonNull(inFile(table).copyOf());
	}

	/** Returns the table of a bucket, {@code null} if backups leave it out. */
	public static StoredChange.@Nullable Table table(Bucket bucket) {
		return switch (bucket) {
			case KEY -> StoredChange.Table.KEY;
			case LEASE -> StoredChange.Table.LEASE;
			case AUTH -> StoredChange.Table.AUTH;
			case AUTH_USERS -> StoredChange.Table.AUTH_USERS;
			case AUTH_ROLES -> StoredChange.Table.AUTH_ROLES;
			case META, ALARM, MEMBERS -> null;
		};
	}

	static DatabaseBucket inFile(StoredChange.Table table) {
		return switch (table) {
			case KEY -> DatabaseBucket.KEY;
			case LEASE -> DatabaseBucket.LEASE;
			case AUTH -> DatabaseBucket.AUTH;
			case AUTH_USERS -> DatabaseBucket.AUTH_USERS;
			case AUTH_ROLES -> DatabaseBucket.AUTH_ROLES;
		};
	}

	/** Returns the level of a snapshot file, and fails if it is not supported. Blocks. */
	static int formatLevel(Path file, Build build) {
		return read(file, (reader) -> SnapshotFormat.require(reader, file, build));
	}

	/** Reads a table of a snapshot file. Blocks. */
	static void read(Path file, StoredChange.Table table, BoltReader.Visitor visitor) {
		read(file, (reader) -> {
			reader.read(inFile(table).bytes(), visitor);
			return table;
		});
	}

	private static <T> T read(Path file, Function<BoltReader, T> work) {
		try (BoltReader reader = BoltReader.open(file, Files.size(file) / SECTOR_BYTES * SECTOR_BYTES)) {
			return work.apply(reader);
		}
		catch (IOException | BoltFormatException ex) {
			throw new RestoreException("%s cannot be read: %s".formatted(file, ex.getMessage()), ex);
		}
	}

	/** Reads the keys of a snapshot file without history. Blocks. */
	public static void readKeys(Path file, Consumer<KeyValue> consumer) {
		read(file, StoredChange.Table.KEY, (key, value) -> {
			try {
				if (value.length > 0) {
					consumer.accept(KeyValue.parseFrom(value));
				}
			}
			catch (InvalidProtocolBufferException ex) {
				throw new RestoreException("%s has an invalid key".formatted(file), ex);
			}
		});
	}

}
