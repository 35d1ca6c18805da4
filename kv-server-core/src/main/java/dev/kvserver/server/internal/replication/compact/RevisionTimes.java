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
 * When this member has applied each revision, for periodic compaction and the console.
 * etcd keeps such times in memory, and so never compacts if it is restarted more often
 * than its retention. Here, the agent saves them, at most every ten seconds.
 * <p>
 * A row covers a second of activity, until the table is full and old rows are merged. A
 * row never ends before its revision was applied, so a loss of precision or of the file
 * can only delay a compaction. Thread-safe.
 */
public final class RevisionTimes implements Agent {

	static final int MAX_ROWS = 4096;

	/** The numbers of a {@link Row} in the file. */
	static final int COLUMNS = 4;

	private static final long ROW_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

	/**
	 * How much of the time between the last saved row and a start counts. Only the time
	 * of day tells it, and that can be far ahead.
	 */
	private static final long MAX_PAUSE_MILLIS = TimeUnit.HOURS.toMillis(1);

	private final Clock clock;

	private final @Nullable TimesFile file;

	/** The end of the last row from the file, 0 for none. Replayed changes are newer. */
	private final long savedMillis;

	/** Oldest first, and never empty. Guarded by this, like the next two fields. */
	private final List<Row> rows = new ArrayList<>();

	/** Until when the last row is extended. */
	private long extendUntilNanos;

	private boolean caughtUp;

	private volatile boolean unsaved;

	private long nextSaveNanos;

	/**
	 * Reads the times that were saved before. Blocks on the disk.
	 * @param clock the source of time
	 * @param file the file, {@code null} for data in memory
	 * @param revision the current revision; later ones are removed from the file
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
		for (int at = 0; at < saved.length && saved[at] <= revision; at += COLUMNS) {
			long ageNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, trustedMillis - saved[at + 3]));
			this.rows.add(new Row(saved[at], saved[at + 1], saved[at + 2], nowNanos - ageNanos));
		}
		this.savedMillis = this.rows.isEmpty() ? 0 : last().toMillis;
		if (this.rows.isEmpty() || last().revision < revision) {
			add(revision, nowNanos);
		}
		// The numbers of lost revisions are used again, and must not keep their old
		// times.
		if (revision != ((saved.length > 0) ? saved[saved.length - COLUMNS] : 1)) {
			save();
		}
	}

	/**
	 * Notes that a batch was applied. Does not wait for the disk.
	 * @param revision the revision after the batch
	 * @param caughtUp {@code false} if the batch may have been applied before the start
	 * @return whether the agent has to be woken up
	 */
	public synchronized boolean applied(long revision, boolean caughtUp) {
		Row last = last();
		if (revision <= last.revision) {
			return false;
		}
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
		if (this.unsaved || this.file == null) {
			return false;
		}
		this.unsaved = true;
		return true;
	}

	/**
	 * When a revision was applied.
	 * @param revision a revision of the store
	 * @return the period; it starts at 0 if its start is not known
	 */
	public synchronized Period period(long revision) {
		if (revision > last().revision) {
			// Readers see a batch just before it is noted here.
			return period(last().endMillis(), Math.max(last().endMillis(), this.clock.now().toEpochMilli()));
		}
		int found = Collections.binarySearch(Lists.transform(this.rows, (each) -> each.revision), revision);
		Row row = this.rows.get((found >= 0) ? found : -found - 1);
		return period(row.fromMillis, row.endMillis());
	}

	/**
	 * Returns the latest time that is not after the last change; 1970 if none is known.
	 */
	public synchronized Instant lastWrite() {
		return Instant.ofEpochMilli(last().fromMillis);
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
		return newest;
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
	 * Merges the two neighbors in the older half that cover the least time for their age.
	 * A compaction is then late by at most about a hundredth of any retention.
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
		// The clock can have been set back between the two.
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

	/** The period in which the revisions after the previous row were applied. */
	private static final class Row {

		private final long fromMillis;

		private final long toMillis;

		private long extendedNanos;

		private long revision;

		/**
		 * Compactions use the monotonic clock, since the time of day can be set ahead.
		 */
		private long endNanos;

		Row(long revision, long fromMillis, long toMillis, long endNanos) {
			this.revision = revision;
			this.fromMillis = fromMillis;
			this.toMillis = toMillis;
			this.endNanos = endNanos;
		}

		/** The time of day was rounded down, so an extension is rounded up. */
		long endMillis() {
			return this.toMillis
					+ ((this.extendedNanos > 0) ? TimeUnit.NANOSECONDS.toMillis(this.extendedNanos) + 1 : 0);
		}

	}

}
