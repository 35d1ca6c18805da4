package dev.kvserver.server.internal.store.snapshot;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import dev.kvserver.api.internal.OwnerOnly;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.store.bolt.BoltLayout;
import dev.kvserver.server.internal.store.bolt.BoltWriter;
import dev.kvserver.server.internal.store.bolt.PageSink;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Writes the state that results from a snapshot and later changes as a new snapshot.
 * <p>
 * Replaying the changes on a server would not work: a lease could expire and shift all
 * revisions, and the quota could reject a write. Instead, the stored bytes are copied in
 * two passes. The first pass finds the last change of each key, and the second pass
 * writes only those changes. The history is left out, since the size of the result would
 * otherwise depend on the number of changes. Entries are checked as they are written, so
 * the result need not be read again to find invalid entries.
 */
public final class SnapshotMerge {

	private static final int BUFFER_BYTES = FileDisk.MAX_TRANSFER_BYTES;

	private final Path snapshot;

	private final Consumer<Consumer<StoredChange>> changes;

	private final long revision;

	private final LongConsumer progress;

	private final Build build;

	private final LastChanges last = new LastChanges();

	private final DatabaseCheck check;

	/** The sequence number of the current key change in this pass, starting at 1. */
	private long number;

	private long writtenRevision;

	private SnapshotMerge(Path snapshot, Consumer<Consumer<StoredChange>> changes, long revision, LongConsumer progress,
			Build build) {
		this.build = build;
		this.snapshot = snapshot;
		this.changes = changes;
		this.revision = revision;
		this.progress = progress;
		this.check = new DatabaseCheck(snapshot);
	}

	/** See {@code KvSnapshotFiles.merge}. */
	public static void write(Path snapshot, Consumer<Consumer<StoredChange>> changes, long revision, int formatLevel,
			@Nullable EpochHistory history, Path target, LongConsumer progress, Build build) throws IOException {
		SnapshotMerge merge = new SnapshotMerge(snapshot, changes, revision, progress, build);
		int level = Math.max(formatLevel, StoredTables.formatLevel(snapshot, build));
		try (Storage others = new MemoryStorage();
				FileChannel file = FileChannel.open(target,
						Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
						OwnerOnly.FILE.attributes(target))) {
			merge.findLast(others, level);
			merge.check(others);
			if (history != null) {
				set(others, Bucket.META, MetaNames.REPLACED.getBytes(StandardCharsets.US_ASCII),
						history.encode().getBytes(StandardCharsets.US_ASCII));
			}
			merge.writePages(others, file);
			HashingInputStream content = new HashingInputStream(Hashing.sha256(),
					new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
			content.transferTo(OutputStream.nullOutputStream());
			Channels.newOutputStream(file).write(content.hash().asBytes());
		}
		catch (UncheckedIOException ex) {
			throw ex.getCause();
		}
	}

	/** The first pass. It also collects all buckets except the key bucket. */
	private void findLast(Storage others, int level) {
		for (StoredChange.Table table : StoredChange.Table.values()) {
			StoredTables.read(this.snapshot, table, (key, value) -> note(table, key, value, others));
		}
		this.changes.accept((change) -> note(change.table(), change.key(), change.value(), others));
		if (this.revision > 1) {
			byte[] compacted = Revision.encode(this.revision, 0, false);
			for (String name : List.of(MetaNames.SCHEDULED_COMPACT_REV, MetaNames.FINISHED_COMPACT_REV)) {
				set(others, Bucket.META, name.getBytes(StandardCharsets.US_ASCII), compacted);
			}
		}
		try (WriteBatch batch = others.newBatch()) {
			AppliedIndex.put(batch, 1, 1);
			FormatLevel.put(batch, level);
			others.write(batch);
		}
	}

	private void note(StoredChange.Table table, byte[] key, byte @Nullable [] value, Storage others) {
		if (table == StoredChange.Table.KEY) {
			if (value == null || !DatabaseCheck.isRevision(key)) {
				throw DatabaseCheck.refusal(this.snapshot, "a change of a key has no revision or no content");
			}
			this.number++;
			this.last.put(keyOf(key, value), Revision.isTombstone(key) ? LastChanges.DELETED : this.number);
			this.progress.accept(key.length + (long) value.length);
		}
		else {
			set(others, StoredTables.bucket(table), key, value);
		}
	}

	private static void set(Storage storage, Bucket bucket, byte[] key, byte @Nullable [] value) {
		try (WriteBatch batch = storage.newBatch()) {
			if (value != null) {
				batch.put(bucket, key, value);
			}
			else {
				batch.delete(bucket, key);
			}
			storage.write(batch);
		}
	}

	private static byte[] keyOf(byte[] storedKey, byte[] value) {
		return Revision.decode(storedKey).keyOf(value);
	}

	private void check(Storage others) {
		try (Storage.Pinned pin = others.pin()) {
			for (StoredChange.Table table : StoredChange.Table.values()) {
				try (Storage.Scan scan = pin.scan(StoredTables.bucket(table))) {
					while (scan.next()) {
						this.check.entry(StoredTables.inFile(table), scan.key(), scan.value());
					}
				}
			}
		}
	}

	/** The second pass. */
	private void writePages(Storage others, FileChannel file) throws IOException {
		OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
		PageSink sink = (pages) -> write(pages, out);
		BoltWriter writer = BoltWriter.writing(sink, BoltLayout.UNKNOWN);
		// A placeholder, which etcd's tools require and a restore ignores.
		SnapshotMember member = new SnapshotMember(1, "default", List.of("http://localhost:2380"), List.of(), "3.6.0",
				this.build);
		try (Storage.Pinned pin = others.pin(); DatabaseWalk walk = new DatabaseWalk(pin, member, writer)) {
			while (walk.next()) {
				if (walk.isInKeyBucket()) {
					writeKeys(writer);
				}
			}
		}
		BoltLayout layout = writer.end();
		out.flush();
		file.position(0);
		BoltWriter.writing(sink, layout);
		out.flush();
	}

	private static void write(ByteBuffer pages, OutputStream out) {
		try {
			for (int at = pages.position(); at < pages.limit(); at += BUFFER_BYTES) {
				out.write(pages.array(), pages.arrayOffset() + at, Math.min(pages.limit() - at, BUFFER_BYTES));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private void writeKeys(BoltWriter writer) {
		this.number = 0;
		StoredTables.read(this.snapshot, StoredChange.Table.KEY, (key, value) -> writeIfLast(key, value, writer));
		this.changes.accept((change) -> {
			if (change.table() == StoredChange.Table.KEY) {
				writeIfLast(change.key(), requireNonNull(change.value()), writer);
			}
		});
		if (this.revision > Math.max(1, this.writtenRevision)) {
			// As in etcdutl, an empty change carries the revision.
			writer.put(Revision.encode(this.revision, 0, false), new byte[0]);
		}
	}

	private void writeIfLast(byte[] key, byte[] value, BoltWriter writer) {
		this.number++;
		this.progress.accept(key.length + (long) value.length);
		if (!Revision.isTombstone(key) && value.length > 0 && this.last.get(keyOf(key, value)) == this.number) {
			this.check.entry(DatabaseBucket.KEY, key, value);
			writer.put(key, value);
			this.writtenRevision = Revision.decode(key).main();
		}
	}

}
