package dev.kvserver.server.internal.store.mvcc.compaction;

import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MetaKeys;
import dev.kvserver.server.internal.store.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * The stored progress of compactions.
 *
 * @param scheduled the latest compact revision, -1 for none
 * @param finished the latest compact revision whose removal has finished, -1 for none
 */
public record CompactionMarks(long scheduled, long finished) {

	public static CompactionMarks read(Storage storage) {
		return new CompactionMarks(revision(storage.get(Bucket.META, MetaKeys.SCHEDULED_COMPACT_REV)),
				revision(storage.get(Bucket.META, MetaKeys.FINISHED_COMPACT_REV)));
	}

	private static long revision(byte @Nullable [] stored) {
		return (stored != null) ? Revision.decode(stored).main() : -1;
	}

	/** The compaction that was interrupted when the server stopped, or -1. */
	public long unfinished() {
		return (this.scheduled > this.finished) ? this.scheduled : -1;
	}

}
