package dev.kvserver.server.internal.replication.compact;

import java.nio.LongBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.common.collect.Lists;
import dev.kvserver.api.Clock;
import dev.kvserver.proto.inspectpb.Period;
import dev.kvserver.server.internal.support.loop.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Records when this member applied each revision. Periodic compaction and the console use
 * these times. etcd keeps these times only in memory, so it never compacts if it always
 * restarts before the retention period has elapsed. This agent saves the times to a file,
 * at most every ten seconds.
 * <p>
 * The times are kept in a table, in which each row covers one second of activity. When
 * the table is full, old rows are merged. A row's end time is never earlier than the time
 * at which its revision was applied, so losing precision or losing the file can only
 * delay a compaction.
 * <p>
 * After a crash, the store is loaded at an earlier revision than the file knows, and its
 * log repeats the later changes. Their saved times remain valid. Only when the replay has
 * ended is it known which revisions were lost, and will be used for other changes.
 * Thread-safe.
 */
public final class RevisionTimes implements Agent {

	static final int MAX_ROWS = 4096;

	/** How many numbers the file stores per {@link Row}. */
	static final int COLUMNS = 4;

	private static final long ROW_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

	/**
	 * The maximum downtime that counts toward a revision's age. Downtime is the time from
	 * the last saved row to startup. It is capped because only the wall clock can measure
	 * it, and that clock may be far ahead.
	 */
	private static final long MAX_PAUSE_MILLIS = TimeUnit.HOURS.toMillis(1);

	private final Clock clock;

	private final @Nullable TimesFile file;

	/**
	 * The end time of the last row that was read from the file, or 0 if there was none.
	 * Changes that are replayed later were made after this time.
	 */
	private final long savedMillis;

	/** Oldest first, and never empty. Guarded by this, like the next three fields. */
	private final List<Row> rows = new ArrayList<>();

	/** The revision of the store. During the replay, the rows can reach beyond it. */
	private long storeRevision;

	/** The time until which new revisions extend the last row. */
	private long extendUntilNanos;

	private boolean caughtUp;

	private volatile boolean unsaved;

	private long nextSaveNanos;

	/**
	 * Reads the times that were saved before. Blocks on the disk.
	 * @param clock the source of time
	 * @param file the file, {@code null} for data in memory
	 * @param revision the revision of the store, before its log is replayed
	 */
	public RevisionTimes(Clock clock, @Nullable TimesFile file, long revision) {
		this.clock = clock;
		this.file = file;
		long[] saved = (file != null) ? file.read() : new long[0];
		long nowMillis = clock.now().toEpochMilli();
		long nowNanos = clock.nanoTime();
		this.extendUntilNanos = nowNanos;
		this.nextSaveNanos = nowNanos;
		long trustedMillis = (saved.length > 0) ? Math.min(nowMillis, saved[saved.length - 1] + MAX_PAUSE_MILLIS) : 0;
		for (int at = 0; at < saved.length; at += COLUMNS) {
			long ageNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, trustedMillis - saved[at + 3]));
			this.rows.add(new Row(saved[at], saved[at + 1], saved[at + 2], nowNanos - ageNanos));
		}
		this.storeRevision = revision;
		this.savedMillis = this.rows.isEmpty() ? 0 : last().toMillis;
		if (this.rows.isEmpty() || last().revision < revision) {
			add(revision, nowNanos);
		}
		if (revision > ((saved.length > 0) ? saved[saved.length - COLUMNS] : 1)) {
			save();
		}
	}

	/**
	 * Ends the replay of a server whose log is the only source of its changes. Blocks on
	 * the disk if revisions were lost: their numbers will be reused, so the file must not
	 * keep their times.
	 */
	public void endReplay() {
		if (dropLostRevisions()) {
			save();
		}
	}

	/** Returns whether the rows have reached beyond the revision of the store. */
	private synchronized boolean dropLostRevisions() {
		if (last().revision <= this.storeRevision) {
			return false;
		}
		this.rows.subList(indexOf(this.storeRevision) + 1, this.rows.size()).clear();
		last().revision = this.storeRevision;
		return true;
	}

	/**
	 * Records that a batch was applied. Does not wait for the disk.
	 * @param revision the revision after the batch
	 * @param caughtUp {@code false} if the batch may have been applied before this
	 * startup
	 * @return whether the agent has to be woken up
	 */
	public synchronized boolean applied(long revision, boolean caughtUp) {
		boolean changed = caughtUp && dropLostRevisions();
		this.storeRevision = revision;
		if (revision > last().revision) {
			record(revision, caughtUp);
			changed = true;
		}
		if (!changed || this.unsaved || this.file == null) {
			return false;
		}
		this.unsaved = true;
		return true;
	}

	private void record(long revision, boolean caughtUp) {
		Row last = last();
		long nowNanos = this.clock.nanoTime();
		if (caughtUp == this.caughtUp && nowNanos - this.extendUntilNanos < 0) {
			last.revision = revision;
			last.extendedNanos += nowNanos - last.endNanos;
			last.endNanos = nowNanos;
		}
		else {
			this.caughtUp = caughtUp;
			this.extendUntilNanos = nowNanos + ROW_NANOS;
			add(revision, nowNanos);
		}
	}

	/**
	 * Returns the period in which a revision was applied.
	 * @param revision a revision of the store
	 * @return the period; it starts at 0 if its start is not known
	 */
	public synchronized Period period(long revision) {
		if (revision > last().revision) {
			// The revision is not recorded yet, since a batch becomes visible to readers
			// just before it is recorded here.
			return period(last().endMillis(), Math.max(last().endMillis(), this.clock.now().toEpochMilli()));
		}
		Row row = this.rows.get(indexOf(revision));
		return period(row.fromMillis, row.endMillis());
	}

	/** Returns the position of the row that covers a recorded revision. */
	private int indexOf(long revision) {
		int found = Collections.binarySearch(Lists.transform(this.rows, (each) -> each.revision), revision);
		return (found >= 0) ? found : -found - 1;
	}

	/**
	 * Returns the best known lower bound for the time of the last change; the Unix epoch
	 * if none is known.
	 */
	public synchronized Instant lastWrite() {
		return Instant.ofEpochMilli(this.rows.get(indexOf(this.storeRevision)).fromMillis);
	}

	private static Period period(long fromMillis, long toMillis) {
		return Period.newBuilder().setFromMillis(fromMillis).setToMillis(toMillis).build();
	}

	/** Returns the newest revision that is known to have at least this age, or 0. */
	synchronized long newestOfAge(Duration age) {
		long nowNanos = this.clock.nanoTime();
		long newest = 0;
		for (int i = 0; i < this.rows.size() && nowNanos - this.rows.get(i).endNanos >= age.toNanos(); i++) {
			newest = this.rows.get(i).revision;
		}
		return Math.min(newest, this.storeRevision);
	}

	private Row last() {
		return this.rows.get(this.rows.size() - 1);
	}

	private void add(long revision, long nowNanos) {
		if (this.rows.size() >= MAX_ROWS) {
			mergeNearest(nowNanos);
		}
		long nowMillis = this.clock.now().toEpochMilli();
		long fromMillis = this.caughtUp ? nowMillis : Math.min(this.savedMillis, nowMillis);
		this.rows.add(new Row(revision, fromMillis, nowMillis, nowNanos));
	}

	/**
	 * Merges two adjacent rows in the older half of the table. Chooses the pair that
	 * covers the shortest time relative to its age. Merging delays a compaction by at
	 * most about 1% of the retention period, however long that period is.
	 */
	private void mergeNearest(long nowNanos) {
		int nearest = 1;
		double least = Double.MAX_VALUE;
		for (int i = 1; i < this.rows.size() / 2; i++) {
			long endNanos = this.rows.get(i + 1).endNanos;
			double share = (endNanos - this.rows.get(i - 1).endNanos) / (nowNanos - endNanos + 1.0);
			if (share < least) {
				least = share;
				nearest = i;
			}
		}
		Row older = this.rows.remove(nearest);
		Row newer = this.rows.get(nearest);
		// The clock may have been set back between the two rows.
		this.rows.set(nearest, new Row(newer.revision, Math.min(older.fromMillis, newer.fromMillis),
				Math.max(older.endMillis(), newer.endMillis()), newer.endNanos));
	}

	@Override
	public int doWork() {
		if (this.unsaved && this.clock.nanoTime() - this.nextSaveNanos >= 0) {
			this.nextSaveNanos = this.clock.nanoTime() + SAVE_NANOS;
			save();
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return this.unsaved ? Math.max(1, this.nextSaveNanos - this.clock.nanoTime()) : Long.MAX_VALUE;
	}

	@Override
	public void onClose() {
		if (this.unsaved) {
			save();
		}
	}

	private void save() {
		if (this.file != null) {
			this.file.write(encode());
		}
	}

	private synchronized long[] encode() {
		this.unsaved = false;
		long nowNanos = this.clock.nanoTime();
		long nowMillis = this.clock.now().toEpochMilli();
		LongBuffer numbers = LongBuffer.allocate(this.rows.size() * COLUMNS);
		for (Row row : this.rows) {
			numbers.put(row.revision).put(row.fromMillis).put(row.endMillis());
			numbers.put(nowMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos - row.endNanos));
		}
		return numbers.array();
	}

	/**
	 * The period in which a range of revisions was applied. The range starts after the
	 * previous row's revision.
	 */
	private static final class Row {

		private final long fromMillis;

		private final long toMillis;

		private long extendedNanos;

		private long revision;

		/**
		 * The end time on the monotonic clock. Compactions use this time, since the wall
		 * clock can be set forward.
		 */
		private long endNanos;

		Row(long revision, long fromMillis, long toMillis, long endNanos) {
			this.revision = revision;
			this.fromMillis = fromMillis;
			this.toMillis = toMillis;
			this.endNanos = endNanos;
		}

		/**
		 * Returns the end time on the wall clock. If the row was extended, the added time
		 * is rounded up, since {@code toMillis} was rounded down.
		 */
		long endMillis() {
			return this.toMillis
					+ ((this.extendedNanos > 0) ? TimeUnit.NANOSECONDS.toMillis(this.extendedNanos) + 1 : 0);
		}

	}

}
