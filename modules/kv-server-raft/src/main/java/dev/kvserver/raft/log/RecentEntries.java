package dev.kvserver.raft.log;

import java.util.Arrays;

import com.alipay.sofa.jraft.entity.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * Caches the newest small entries, and the last one, which SOFAJRaft reads for each
 * following one. Other large ones are read from the file, which costs less than keeping
 * them in memory.
 */
final class RecentEntries {

	private static final int COUNT = 4_096;

	private static final int BYTES_MAX = 2_048;

	private final @Nullable LogEntry[] entries = new LogEntry[COUNT];

	private @Nullable LogEntry last;

	void add(LogEntry entry) {
		this.last = entry;
		boolean small = entry.getData() == null || entry.getData().remaining() <= BYTES_MAX;
		this.entries[slot(entry.getId().getIndex())] = small ? entry : null;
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
		Arrays.fill(this.entries, null);
	}

	private static int slot(long index) {
		return (int) (index % COUNT);
	}

}
