package dev.kvserver.spring.cache;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

import static java.util.Objects.requireNonNull;

/**
 * The latest changes of one cache in an epoch, from which a writer can tell whether
 * somebody else has changed an entry. Guarded by the {@link NearCache}.
 */
final class ChangeHistory {

	/** The result of {@link #count} if the history does not reach back far enough. */
	static final int UNKNOWN = Integer.MAX_VALUE;

	private static final int MAX_CHANGES = 8192;

	private final NavigableMap<Long, EntryId> byRevision = new TreeMap<>();

	private final Map<EntryId, NavigableSet<Long>> byId = new HashMap<>();

	/** The changes up to this revision may be missing. */
	private long forgottenRevision;

	/** Adds a change. Idempotent, and the changes may arrive in any order. */
	void add(EntryId id, long revision) {
		if (this.byRevision.putIfAbsent(revision, id) == null) {
			this.byId.computeIfAbsent(id, (absent) -> new TreeSet<>()).add(revision);
		}
		if (this.byRevision.size() > MAX_CHANGES) {
			Map.Entry<Long, EntryId> oldest = this.byRevision.pollFirstEntry();
			this.forgottenRevision = Math.max(this.forgottenRevision, oldest.getKey());
			NavigableSet<Long> revisions = requireNonNull(this.byId.get(oldest.getValue()));
			revisions.remove(oldest.getKey());
			if (revisions.isEmpty()) {
				this.byId.remove(oldest.getValue());
			}
		}
	}

	/** Counts the changes that affect an entry between two revisions, both exclusive. */
	int count(EntryId id, long after, long end) {
		if (after < this.forgottenRevision) {
			return UNKNOWN;
		}
		return countExactly(id, after, end) + countExactly(EntryId.ALL, after, end)
				+ (id.isLocal() ? countExactly(EntryId.ALL_LOCAL, after, end) : 0);
	}

	private int countExactly(EntryId id, long after, long end) {
		NavigableSet<Long> revisions = this.byId.get(id);
		return (revisions != null && after < end) ? revisions.subSet(after, false, end, false).size() : 0;
	}

	void clear() {
		this.byRevision.clear();
		this.byId.clear();
		this.forgottenRevision = 0;
	}

}
