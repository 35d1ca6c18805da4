package dev.kvserver.spring.cache.internal.local;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

import dev.kvserver.spring.cache.internal.entry.EntryId;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The latest changes of one cache in an epoch, from which a writer can tell whether
 * somebody else has changed an entry. Guarded by the {@link NearCache}.
 */
public final class ChangeHistory {

	private static final int MAX_CHANGES = 8192;

	private final NavigableMap<Long, EntryId> byRevision = new TreeMap<>();

	private final Map<EntryId, NavigableSet<Long>> byId = new HashMap<>();

	/** The authors of the changes that this instance has made, by revision. */
	private final Map<Long, Author> authors = new HashMap<>();

	/** The changes up to this revision may be missing. */
	private long forgottenRevision;

	/**
	 * The author of all missing changes after {@link #othersForgottenRevision}. A
	 * transaction with many puts would otherwise push its own start out of the history.
	 */
	private @Nullable Author forgottenAuthor;

	private long othersForgottenRevision;

	/**
	 * Adds a change. Idempotent, and the changes may arrive in any order.
	 * @param author {@code null} if it is not known
	 */
	public void add(EntryId id, long revision, @Nullable Author author) {
		if (author != null) {
			this.authors.put(revision, author);
		}
		if (this.byRevision.putIfAbsent(revision, id) == null) {
			this.byId.computeIfAbsent(id, (absent) -> new TreeSet<>()).add(revision);
		}
		if (this.byRevision.size() > MAX_CHANGES) {
			Map.Entry<Long, EntryId> oldest = this.byRevision.pollFirstEntry();
			forget(oldest.getValue(), oldest.getKey());
		}
	}

	private void forget(EntryId id, long revision) {
		Author author = this.authors.remove(revision);
		if (author == null || !author.equals(this.forgottenAuthor)) {
			this.forgottenAuthor = author;
			this.othersForgottenRevision = this.forgottenRevision;
		}
		this.forgottenRevision = Math.max(this.forgottenRevision, revision);
		NavigableSet<Long> revisions = requireNonNull(this.byId.get(id));
		revisions.remove(revision);
		if (revisions.isEmpty()) {
			this.byId.remove(id);
		}
	}

	/**
	 * Whether an entry is known to meet a condition before a revision. It is not known if
	 * the history does not reach back far enough.
	 */
	public boolean meets(EntryId id, PutCondition condition, long end) {
		long known = isOwn(this.forgottenAuthor, condition) ? this.othersForgottenRevision : this.forgottenRevision;
		return condition.start().revision() >= known && hasOnlyOwnChanges(id, condition, end)
				&& hasOnlyOwnChanges(EntryId.ALL, condition, end)
				&& (!id.isLocal() || hasOnlyOwnChanges(EntryId.ALL_LOCAL, condition, end));
	}

	private boolean hasOnlyOwnChanges(EntryId id, PutCondition condition, long end) {
		NavigableSet<Long> revisions = this.byId.get(id);
		long after = condition.start().revision();
		return revisions == null || after >= end
				|| revisions.subSet(after, false, end, false)
					.stream()
					.allMatch((revision) -> isOwn(this.authors.get(revision), condition));
	}

	private static boolean isOwn(@Nullable Author author, PutCondition condition) {
		return author != null && condition.own().test(author);
	}

	public void clear() {
		this.authors.clear();
		this.forgottenAuthor = null;
		this.byRevision.clear();
		this.byId.clear();
		this.forgottenRevision = 0;
	}

}
