package dev.kvserver.server.internal.store.mvcc.compaction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.SkippedRevisions;
import dev.kvserver.server.internal.store.mvcc.index.SkippedRevisions.Skip;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MetaKeys;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.jspecify.annotations.Nullable;

/**
 * The stored progress of compactions.
 * <p>
 * The stored format can only express a skip of revisions as a compaction. So a skip that
 * keeps the history is stored as a compaction whose removal has not begun, together with
 * a note of the real compact revision and of the skips. Release 0.2.0 ignores the note,
 * and removes the history. It begins a new term before it leaves data to anybody else, so
 * a note only counts in the term in which it was written.
 *
 * @param scheduled the latest compact revision, -1 for none
 * @param finished the latest compact revision whose removal has finished, -1 for none
 * @param skipped the skips since the compact revision
 */
public record CompactionMarks(long scheduled, long finished, SkippedRevisions skipped) {

	/** Reads the marks of a storage whose last applied entry has the given term. */
	public static CompactionMarks read(Storage storage, long term) {
		long scheduled = revision(storage.get(Bucket.META, MetaKeys.SCHEDULED_COMPACT_REV));
		long finished = revision(storage.get(Bucket.META, MetaKeys.FINISHED_COMPACT_REV));
		byte[] stored = storage.get(Bucket.META, MetaKeys.SKIPPED_REVISIONS);
		if (stored != null) {
			ByteBuffer note = ByteBuffer.wrap(stored);
			long writtenIn = note.getLong();
			long compactRevision = note.getLong();
			List<Skip> skips = new ArrayList<>();
			while (note.hasRemaining()) {
				skips.add(new Skip(note.getLong(), note.getLong()));
			}
			SkippedRevisions skipped = new SkippedRevisions(List.copyOf(skips));
			if (writtenIn == term && skipped.end() == scheduled && finished <= compactRevision) {
				return new CompactionMarks(compactRevision, finished, skipped);
			}
		}
		return new CompactionMarks(scheduled, finished, SkippedRevisions.NONE);
	}

	private static long revision(byte @Nullable [] stored) {
		return (stored != null) ? Revision.decode(stored).main() : -1;
	}

	/** Writes the compact revision and the skips. Has to be repeated in each term. */
	public static void put(WriteBatch batch, long compactRevision, SkippedRevisions skipped, long term) {
		batch.put(Bucket.META, MetaKeys.SCHEDULED_COMPACT_REV,
				Revision.encode(Math.max(compactRevision, skipped.end()), 0, false));
		if (!skipped.skips().isEmpty()) {
			ByteBuffer note = ByteBuffer.allocate((1 + skipped.skips().size()) * 2 * Long.BYTES);
			note.putLong(term).putLong(compactRevision);
			skipped.skips().forEach((skip) -> note.putLong(skip.last()).putLong(skip.next()));
			batch.put(Bucket.META, MetaKeys.SKIPPED_REVISIONS, note.array());
		}
	}

	/** The compaction that was interrupted when the server stopped, or -1. */
	public long unfinished() {
		return (this.scheduled > this.finished) ? this.scheduled : -1;
	}

}
