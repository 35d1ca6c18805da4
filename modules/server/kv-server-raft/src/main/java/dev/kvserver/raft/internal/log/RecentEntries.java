package dev.kvserver.raft.internal.log;

import java.util.Arrays;

import com.alipay.sofa.jraft.entity.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * Caches the newest small entries. Also caches the last entry of any size, since
 * SOFAJRaft reads it whenever it sends the next one. Other large entries are read from
 * the file, which costs less than keeping them in memory.
 */
final class RecentEntries {

	private static final int COUNT = 4_096;

	private static final int MAX_BYTES = 2_048;

	private final @Nullable LogEntry[] entries = new LogEntry[COUNT];

	private final long maxBytes;

	private long bytes;

	private @Nullable LogEntry last;

	RecentEntries(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	void add(LogEntry entry) {
		this.last = entry;
		int slot = slot(entry.getId().getIndex());
		this.bytes -= size(this.entries[slot]);
		this.entries[slot] = (size(entry) <= Math.min(MAX_BYTES, this.maxBytes - this.bytes)) ? entry : null;
		this.bytes += size(this.entries[slot]);
	}

	private static int size(@Nullable LogEntry entry) {
		return (entry != null && entry.getData() != null) ? entry.getData().remaining() : 0;
	}

	@Nullable LogEntry get(long index) {
		LogEntry entry = hasIndex(this.last, index) ? this.last : this.entries[slot(index)];
		return hasIndex(entry, index) ? entry : null;
	}

	private static boolean hasIndex(@Nullable LogEntry entry, long index) {
		return entry != null && entry.getId().getIndex() == index;
	}

	void clear() {
		this.last = null;
		this.bytes = 0;
		Arrays.fill(this.entries, null);
	}

	private static int slot(long index) {
		return (int) (index % COUNT);
	}

}
