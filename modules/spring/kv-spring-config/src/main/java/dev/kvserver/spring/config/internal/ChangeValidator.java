package dev.kvserver.spring.config.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Selects the changes of keys that are valid. One read of the store can contain several
 * transactions. Rejecting all of them would let one bad value block others, and checking
 * each key alone would split a transaction. So the keys of a transaction are one change,
 * and a failing list of changes is bisected until the invalid changes are found. Invalid
 * changes are retried with each later change, since one value's validity can depend on
 * another value. Not thread-safe.
 */
final class ChangeValidator {

	private static final Log logger = LogFactory.getLog(ChangeValidator.class);

	/** Throws an exception unless the keys are valid. */
	private final Consumer<List<KvEntry>> validator;

	/** The changes that the last selection has left out. */
	private List<Change> invalid = List.of();

	ChangeValidator(Consumer<List<KvEntry>> validator) {
		this.validator = validator;
	}

	/**
	 * Applies each valid change between the current and the wanted entries, and returns
	 * the resulting entries.
	 */
	List<KvEntry> select(List<KvEntry> current, List<KvEntry> wanted) {
		SortedMap<ByteString, KvEntry> selected = ImportedKeys.byKey(current);
		List<Change> left = changes(selected, ImportedKeys.byKey(wanted));
		int before = Integer.MAX_VALUE;
		while (!left.isEmpty() && left.size() < before) {
			before = left.size();
			left = applyValid(left, selected);
		}
		left.forEach(Change::logOnce);
		this.invalid = left;
		return List.copyOf(selected.values());
	}

	private List<Change> changes(Map<ByteString, KvEntry> current, Map<ByteString, KvEntry> wanted) {
		Set<ByteString> keys = ImportedKeys.changed(current, wanted);
		Set<ByteString> added = new HashSet<>(keys);
		List<Change> changes = new ArrayList<>();
		for (Change old : this.invalid) {
			// A partly overwritten transaction is still validated with all its keys.
			old.left.entrySet()
				.removeIf((each) -> !keys.contains(each.getKey())
						|| !Objects.equals(each.getValue(), wanted.get(each.getKey())));
			if (!old.left.isEmpty()) {
				old.entries.replaceAll((key, entry) -> wanted.get(key));
				added.removeAll(old.left.keySet());
				changes.add(old);
			}
		}
		// A deleted key has no revision, so it may belong to any of the transactions.
		boolean deletions = !wanted.keySet().containsAll(added);
		Map<Long, Change> transactions = new TreeMap<>();
		for (ByteString key : added) {
			KvEntry entry = wanted.get(key);
			Change change = transactions.computeIfAbsent((entry == null || deletions) ? 0 : entry.modRevision(),
					(revision) -> new Change());
			change.entries.put(key, entry);
			change.left.put(key, entry);
		}
		changes.addAll(transactions.values());
		// A change includes each later transaction that has overwritten one of its keys.
		for (int i = changes.size() - 1; i >= 0; i--) {
			changes.subList(i + 1, changes.size()).forEach(changes.get(i)::includeIfNeeded);
		}
		return changes;
	}

	/** Applies changes to the selected keys, and returns those that are not valid. */
	private List<Change> applyValid(List<Change> changes, SortedMap<ByteString, KvEntry> selected) {
		SortedMap<ByteString, KvEntry> candidate = new TreeMap<>(selected);
		changes.forEach((change) -> change.applyTo(candidate));
		try {
			this.validator.accept(List.copyOf(candidate.values()));
		}
		catch (RuntimeException ex) {
			if (changes.size() == 1) {
				changes.get(0).failure = InvalidChange.of(ex);
				return changes;
			}
			int half = changes.size() / 2;
			List<Change> left = new ArrayList<>(applyValid(changes.subList(0, half), selected));
			left.addAll(applyValid(changes.subList(half, changes.size()), selected));
			return left;
		}
		changes.forEach((change) -> change.applyTo(selected));
		return List.of();
	}

	/** Returns the keys of the changes that are not valid. */
	List<RejectedKey> held() {
		List<RejectedKey> held = new ArrayList<>();
		this.invalid.forEach((change) -> change.left.forEach((key, entry) -> held
			.add(new RejectedKey(key, entry, "the change is not valid: " + change.failure.reason()))));
		return held;
	}

	void forget() {
		this.invalid = List.of();
	}

	/** The keys of a transaction, with {@code null} for deleted ones. */
	private static final class Change {

		/** All keys that must be applied together, with their newest values. */
		private final Map<ByteString, @Nullable KvEntry> entries = new HashMap<>();

		/** The keys of this transaction that have not been overwritten since. */
		private final Map<ByteString, @Nullable KvEntry> left = new TreeMap<>(
				ByteString.unsignedLexicographicalComparator());

		private InvalidChange failure = new InvalidChange("", null);

		private boolean logged;

		void includeIfNeeded(Change later) {
			if (!Collections.disjoint(this.entries.keySet(), later.left.keySet())) {
				this.entries.putAll(later.entries);
			}
		}

		void applyTo(Map<ByteString, KvEntry> keys) {
			this.entries.forEach((key, entry) -> keys.compute(key, (same, before) -> entry));
		}

		void logOnce() {
			if (!this.logged) {
				this.logged = true;
				logger.error("The change of the keys " + KvConfigException.firstNames(this.left.keySet())
						+ " cannot be used: " + this.failure.reason() + ". Their previous values remain in effect. "
						+ "Correct them before the next start, which reads the store", this.failure.details());
			}
		}

	}

}
