package dev.kvserver.spring.cache;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * The differences from Caffeine that the manual allows. It is told what a program does,
 * and says whether a cache may miss where Caffeine has a hit.
 */
final class CachePromises {

	private final boolean shared;

	private final boolean mutable;

	private final List<Entry> entries = new ArrayList<>();

	private final List<Change> changes = new ArrayList<>();

	/** The times of the writing transactions' rollbacks. */
	private final List<Rollback> rollbacks = new ArrayList<>();

	private long time;

	CachePromises(boolean shared, boolean mutable) {
		this.shared = shared;
		this.mutable = mutable;
	}

	long now() {
		return ++this.time;
	}

	/** Notes a value that was loaded after a miss. */
	void loaded(Place place, int key) {
		Transaction transaction = place.transaction();
		boolean atOnce = transaction == null || (transaction.readOnly && transaction.changed.isEmpty());
		long now = now();
		this.entries.add(new Entry("load", key, place, atOnce ? null : transaction, place.since(now), now, now));
	}

	/**
	 * Notes a put.
	 * @param begin when the call of its method began
	 * @param since how old the value may be, if it is older than the place's rows
	 */
	void put(Place place, int key, long begin, long since) {
		changed(place, key);
		boolean doubtful = this.rollbacks.stream().anyMatch((rollback) -> rollback.isOf(place, begin))
				|| (place.ended() != null && !place.ended().committed);
		if (!doubtful) {
			this.entries.add(new Entry("put", key, place, place.transaction(), Math.min(since, place.since(begin)),
					begin, this.time));
		}
	}

	void changed(Place place, int key) {
		this.changes.add(new Change(key, place, now(), false));
		if (place.transaction() != null) {
			place.transaction().changed.add(key);
		}
	}

	/** Notes the end of a transaction, which evicts its keys again. */
	void ended(Place place, Transaction transaction, boolean committed) {
		if (!committed) {
			rolledBack(place, transaction, 0);
		}
		transaction.committed = committed;
		transaction.changed.forEach((key) -> this.changes.add(new Change(key, place, now(), true)));
	}

	/** Notes that a transaction has undone what it did after a time. */
	void rolledBack(Place place, Transaction transaction, long savepoint) {
		this.entries.removeIf((entry) -> entry.pending() == transaction && entry.time() > savepoint);
		if (!transaction.readOnly || savepoint > 0) {
			this.rollbacks.add(new Rollback(place, now()));
		}
	}

	/** Describes an entry that a reader must find, unless it was never stored. */
	Optional<String> promised(Place reader, int key) {
		return this.entries.stream()
			.filter((entry) -> entry.key() == key && isVisible(entry, reader) && !mayBeChangedInPlace(entry)
					&& this.changes.stream().noneMatch((change) -> change.key() == key && drops(change, entry)))
			.findFirst()
			.map(Entry::describe);
	}

	private boolean isVisible(Entry entry, Place reader) {
		Transaction transaction = reader.transaction();
		if (transaction != null && entry.pending() == transaction) {
			return true;
		}
		return (entry.pending() == null || entry.pending().committed)
				&& (this.shared || entry.place().instance() == reader.instance())
				&& (transaction == null || !transaction.changed.contains(entry.key()));
	}

	private boolean mayBeChangedInPlace(Entry entry) {
		return this.mutable && !this.shared
				&& this.rollbacks.stream().anyMatch((rollback) -> rollback.time() > entry.time());
	}

	private static boolean drops(Change change, Entry entry) {
		if (entry.kind().equals("load")) {
			return change.time() > entry.since();
		}
		Place putter = entry.place();
		Transaction own = putter.surrounding();
		if (change.time() > entry.time()) {
			return !(change.repeated() && change.place().transaction() == entry.pending());
		}
		boolean overlaps = own != null && change.place().surrounding() != own && change.time() > own.begin
				&& change.time() < entry.begin();
		return change.time() > entry.since() && (change.place().thread() != putter.thread() || overlaps);
	}

	/**
	 * Where a step runs.
	 *
	 * @param thread the number of the thread
	 * @param instance the number of the application's instance
	 * @param request when the thread's {@code open-in-view} request began, or 0
	 * @param transaction the running transaction
	 * @param ended the transaction whose callback is running
	 */
	record Place(long thread, int instance, long request, @Nullable Transaction transaction,
			@Nullable Transaction ended) {

		Place within(@Nullable Transaction running) {
			return new Place(this.thread, this.instance, this.request, running, null);
		}

		Place afterwards() {
			return new Place(this.thread, this.instance, this.request, null, this.transaction);
		}

		@Nullable Transaction surrounding() {
			return (this.transaction != null) ? this.transaction : this.ended;
		}

		/** How old the rows can be that a call reads, which began at the given time. */
		long since(long begin) {
			Transaction surrounding = surrounding();
			if (this.request > 0) {
				return this.request;
			}
			return (surrounding != null) ? surrounding.begin : begin;
		}

	}

	/** A transaction of the database. */
	static final class Transaction {

		final long begin;

		final boolean readOnly;

		final boolean snapshot;

		final Set<Integer> changed = new HashSet<>();

		final Set<Integer> written = new HashSet<>();

		/** Whether the transaction, or else its innermost savepoint, is rolled back. */
		boolean rollsBack;

		boolean catchesAnError;

		boolean hasUndoneWrites;

		boolean ended;

		boolean committed;

		Transaction(long begin, boolean readOnly, boolean snapshot) {
			this.begin = begin;
			this.readOnly = readOnly;
			this.snapshot = snapshot;
		}

	}

	/** A value that was stored, or that is when the pending transaction commits. */
	private record Entry(String kind, int key, Place place, @Nullable Transaction pending, long since, long begin,
			long time) {

		String describe() {
			if (this.place.surrounding() != null) {
				return this.kind + ((this.place.ended() != null) ? " in a callback" : " in a transaction");
			}
			return this.kind + " outside of transactions";
		}

	}

	private record Change(int key, Place place, long time, boolean repeated) {

	}

	private record Rollback(Place place, long time) {

		boolean isOf(Place caller, long begin) {
			return this.place.thread() == caller.thread() && this.time > begin;
		}

	}

}
