package dev.kvserver.server.internal.replication.log;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

import dev.kvserver.server.internal.replication.log.LogRecovery.SealedSegment;
import dev.kvserver.server.internal.store.storage.Disk;
import org.jspecify.annotations.Nullable;

/** The segments before the active one, oldest first. Any thread. */
final class SealedSegments {

	private final Disk disk;

	private final Path directory;

	/** Guarded by this. */
	private final Deque<SealedSegment> segments = new ArrayDeque<>();

	/** Can be read while a deletion holds the lock and waits for the disk. */
	private volatile int count;

	SealedSegments(Disk disk, Path directory, Collection<SealedSegment> found) {
		this.disk = disk;
		this.directory = directory;
		this.segments.addAll(found);
		this.count = found.size();
	}

	synchronized void add(SealedSegment segment) {
		this.segments.add(segment);
		this.count = this.segments.size();
	}

	int count() {
		return this.count;
	}

	/** Whether a segment only contains entries before an index. */
	synchronized boolean hasBefore(long index) {
		return !this.segments.isEmpty() && this.segments.element().lastIndex() < index;
	}

	/** Returns the segments that contain entries after the given index. */
	synchronized List<Path> after(long index) {
		List<Path> found = new ArrayList<>();
		for (SealedSegment segment : this.segments) {
			if (segment.lastIndex() > index) {
				found.add(segment.path());
			}
		}
		return found;
	}

	/** The segment that contains an entry; null if no sealed segment contains it. */
	synchronized @Nullable Path containing(long index) {
		for (SealedSegment segment : this.segments) {
			if (segment.lastIndex() >= index) {
				return segment.path();
			}
		}
		return null;
	}

	/** Deletes segments that only contain entries before an index. */
	void truncateBefore(long index) {
		int deleted = 0;
		synchronized (this) {
			SealedSegment oldest = this.segments.peek();
			while (oldest != null && oldest.lastIndex() < index) {
				this.disk.delete(oldest.path());
				this.segments.remove();
				this.count = this.segments.size();
				deleted++;
				oldest = this.segments.peek();
			}
		}
		if (deleted > 0) {
			this.disk.syncDirectory(this.directory);
		}
	}

}
