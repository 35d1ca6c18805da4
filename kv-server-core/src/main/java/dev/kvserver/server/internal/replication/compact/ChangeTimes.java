package dev.kvserver.server.internal.replication.compact;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.inspectpb.Period;
import org.jspecify.annotations.Nullable;

/**
 * When this member has applied each revision, approximately. A row of the table has a
 * revision and a period: the revisions after the previous row, up to this one, were
 * applied in that period. A row covers a second of activity, until the table is full and
 * old rows are merged.
 * <p>
 * A replay and the catching up after a start repeat earlier changes. Their period reaches
 * from the end of the last saved row until now. Thread-safe.
 */
public final class ChangeTimes implements AutoCloseable {

	static final int ROWS_MAX = 4096;

	private static final long ROW_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

	/* The columns. Times are milliseconds since 1970. */
	private static final int REVISION = 0;

	private static final int FROM = 1;

	private static final int TO = 2;

	private static final int COLUMNS = 3;

	private final Clock clock;

	private final @Nullable TimesFile file;

	private final Executor background;

	private final Executor afterPause;

	/** The end of the last row from the file, 0 for none. */
	private final long savedMillis;

	/** Held while the file is written; taken before the lock of this object. */
	private final Object writing = new Object();

	/** The rows, oldest first. Guarded by this, like all fields below. */
	private long[] table;

	private int rows;

	/** Whether the last row covers live (not replayed) changes and may be extended. */
	private boolean current;

	/** When the last row began, if it is current. */
	private long rowNanos;

	private long nextSaveNanos;

	private boolean saveWaits;

	private boolean pausing;

	private boolean unsaved;

	private boolean closed;

	/**
	 * Reads the times that were saved before. Blocks on the disk.
	 * @param clock the source of time
	 * @param file the file, {@code null} for data in memory
	 * @param background writes the file
	 * @param revision the current revision; later ones in the file are ignored
	 */
	public ChangeTimes(Clock clock, @Nullable TimesFile file, Executor background, long revision) {
		this(clock, file, background,
				(task) -> CompletableFuture.delayedExecutor(SAVE_NANOS, TimeUnit.NANOSECONDS, Runnable::run)
					.execute(task),
				revision);
	}

	ChangeTimes(Clock clock, @Nullable TimesFile file, Executor background, Executor afterPause, long revision) {
		this.afterPause = afterPause;
		this.clock = clock;
		this.file = file;
		this.background = background;
		this.table = (file != null) ? file.read(COLUMNS) : new long[0];
		this.nextSaveNanos = clock.nanoTime();
		while (this.rows * COLUMNS < this.table.length && get(this.rows, REVISION) <= revision) {
			this.rows++;
		}
		this.savedMillis = (this.rows > 0) ? last(TO) : 0;
		if (this.rows == 0 || last(REVISION) < revision) {
			long nowMillis = clock.now().toEpochMilli();
			add(revision, Math.min(this.savedMillis, nowMillis), nowMillis);
		}
	}

	/**
	 * Notes that a batch was applied. Does not wait for the disk.
	 * @param revision the revision after the batch
	 * @param caughtUp {@code false} if the batch may have been applied before the start
	 */
	public synchronized void applied(long revision, boolean caughtUp) {
		if (revision <= last(REVISION)) {
			return;
		}
		long nowNanos = this.clock.nanoTime();
		if (!caughtUp) {
			addRepeated(revision);
		}
		else if (this.current && nowNanos - this.rowNanos < ROW_NANOS) {
			// The start of the row was rounded down, so its end is rounded up.
			extend(revision, last(FROM) + TimeUnit.NANOSECONDS.toMillis(nowNanos - this.rowNanos) + 1);
		}
		else {
			long nowMillis = this.clock.now().toEpochMilli();
			add(revision, nowMillis, nowMillis);
			this.rowNanos = nowNanos;
		}
		this.current = caughtUp;
		this.unsaved = true;
		if (this.file != null && caughtUp) {
			saveSoon(nowNanos);
		}
	}

	/** Saves at once, or after a pause if the last save was recent. */
	private void saveSoon(long nowNanos) {
		if (nowNanos - this.nextSaveNanos >= 0) {
			this.nextSaveNanos = nowNanos + SAVE_NANOS;
			saveLater();
		}
		else if (!this.pausing) {
			this.pausing = true;
			this.afterPause.execute(this::endPause);
		}
	}

	private synchronized void endPause() {
		this.pausing = false;
		if (this.unsaved && !this.closed) {
			saveSoon(this.clock.nanoTime());
		}
	}

	/** Records replayed changes, which all share one row. */
	private void addRepeated(long revision) {
		long nowMillis = this.clock.now().toEpochMilli();
		if (this.unsaved && !this.current) {
			extend(revision, Math.max(last(FROM), nowMillis));
		}
		else {
			add(revision, Math.min(this.savedMillis, nowMillis), nowMillis);
		}
	}

	/**
	 * When a revision was applied.
	 * @param revision a revision of the store
	 * @return the period; it starts at 0 if its start is not known
	 */
	public synchronized Period period(long revision) {
		if (revision > last(REVISION)) {
			// Readers see a batch just before it is noted here.
			return period(last(TO), Math.max(last(TO), this.clock.now().toEpochMilli()));
		}
		int low = 0;
		int high = this.rows - 1;
		while (low < high) {
			int middle = (low + high) >>> 1;
			if (get(middle, REVISION) < revision) {
				low = middle + 1;
			}
			else {
				high = middle;
			}
		}
		return period(get(low, FROM), get(low, TO));
	}

	private static Period period(long fromMillis, long toMillis) {
		return Period.newBuilder().setFromMillis(fromMillis).setToMillis(toMillis).build();
	}

	private long get(int row, int column) {
		return this.table[row * COLUMNS + column];
	}

	private void set(int row, int column, long number) {
		this.table[row * COLUMNS + column] = number;
	}

	private long last(int column) {
		return get(this.rows - 1, column);
	}

	private void extend(long revision, long toMillis) {
		set(this.rows - 1, REVISION, revision);
		set(this.rows - 1, TO, toMillis);
	}

	private void add(long revision, long fromMillis, long toMillis) {
		if (this.rows >= ROWS_MAX) {
			mergeNearest();
		}
		if (this.rows * COLUMNS == this.table.length) {
			this.table = Arrays.copyOf(this.table, Math.min(ROWS_MAX, 2 * this.rows + 16) * COLUMNS);
		}
		set(this.rows++, FROM, fromMillis);
		extend(revision, toMillis);
	}

	/** Merges the two neighbors in the older half that have the shortest period. */
	private void mergeNearest() {
		int nearest = 0;
		for (int row = 1; row < this.rows / 2; row++) {
			if (endOfTwo(row) - startOfTwo(row) < endOfTwo(nearest) - startOfTwo(nearest)) {
				nearest = row;
			}
		}
		set(nearest + 1, FROM, startOfTwo(nearest));
		set(nearest + 1, TO, endOfTwo(nearest));
		this.rows--;
		System.arraycopy(this.table, (nearest + 1) * COLUMNS, this.table, nearest * COLUMNS,
				(this.rows - nearest) * COLUMNS);
	}

	/** The clock can have been set back between two rows. */
	private long startOfTwo(int row) {
		return Math.min(get(row, FROM), get(row + 1, FROM));
	}

	private long endOfTwo(int row) {
		return Math.max(get(row, TO), get(row + 1, TO));
	}

	private void saveLater() {
		if (!this.saveWaits) {
			this.saveWaits = true;
			try {
				this.background.execute(() -> save(false));
			}
			catch (RejectedExecutionException ex) {
				// A later write tries again.
				this.saveWaits = false;
			}
		}
	}

	private void save(boolean closing) {
		synchronized (this.writing) {
			long[] changed = takeUnsaved(closing);
			if (this.file != null && changed != null) {
				this.file.write(changed);
			}
		}
	}

	private synchronized long @Nullable [] takeUnsaved(boolean closing) {
		boolean due = this.unsaved && !this.closed;
		this.unsaved = false;
		this.saveWaits = false;
		this.closed |= closing;
		return due ? Arrays.copyOf(this.table, this.rows * COLUMNS) : null;
	}

	/** Saves the times for the last time. Blocks on the disk. */
	@Override
	public void close() {
		save(true);
	}

}
