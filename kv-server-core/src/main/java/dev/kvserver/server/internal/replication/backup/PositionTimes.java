package dev.kvserver.server.internal.replication.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;

/**
 * Records the times and sizes of this member's changes since startup. Each row covers up
 * to 100 ms in which there were changes, and holds the store's position at the end of
 * that period. When the table is full, every other row of the older half is dropped.
 * Thread-safe.
 */
final class PositionTimes {

	private static final int MAX_ROWS = 16_384;

	private static final long ROW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final Clock clock;

	/**
	 * Never empty. The first row is the position at startup, or the last released row.
	 */
	private List<Row> rows = new ArrayList<>();

	/** Whether the last row may be extended. */
	private boolean open;

	private long rowNanos;

	PositionTimes(Clock clock, StorePosition start) {
		Instant now = clock.now();
		this.clock = clock;
		this.rows.add(new Row(start, 0, now, 0, false));
	}

	/**
	 * Records a batch with changes. {@code bytes} is the total size of all changes since
	 * startup. A batch is live unless the member is replaying its log.
	 */
	synchronized void add(StorePosition position, long bytes, boolean live) {
		long nowNanos = this.clock.nanoTime();
		if (this.open && nowNanos - this.rowNanos < ROW_NANOS) {
			this.rows.set(this.rows.size() - 1,
					new Row(position, bytes, last().begin, nowNanos - this.rowNanos, last().exact));
			return;
		}
		if (this.rows.size() >= MAX_ROWS) {
			downsample();
		}
		this.rows.add(new Row(position, bytes, this.clock.now(), 0, live));
		this.rowNanos = nowNanos;
		this.open = true;
	}

	private void downsample() {
		List<Row> kept = new ArrayList<>();
		for (int i = 0; i < this.rows.size(); i++) {
			// Keep the second row, which has the time of the oldest unarchived change.
			if (i < 2 || i % 2 == 1 || i >= MAX_ROWS / 2) {
				Row row = this.rows.get(i);
				kept.add((i < 2 || i >= MAX_ROWS / 2) ? row
						: new Row(row.position, row.bytes, row.begin, row.nanos, false));
			}
		}
		this.rows = kept;
	}

	synchronized StorePosition position() {
		return last().position;
	}

	/** Describes the changes after a position. At least one such change must exist. */
	synchronized BackupSource.Backlog backlog(StorePosition after) {
		int first = firstAfter(after);
		return new BackupSource.Backlog(this.rows.get(first).begin, last().bytes - bytesBefore(first));
	}

	/**
	 * Returns the positions after the given one, until the size of their changes reaches
	 * {@code maxBytes}. Always returns at least one position.
	 */
	synchronized List<TimedPosition> take(StorePosition after, long maxBytes) {
		int first = firstAfter(after);
		List<TimedPosition> taken = new ArrayList<>();
		for (int i = first; i < this.rows.size() && bytesBefore(i) - bytesBefore(first) < maxBytes; i++) {
			Row row = this.rows.get(i);
			taken.add(new TimedPosition(row.position, row.begin.plusNanos(row.nanos), row.exact));
		}
		this.open &= first + taken.size() < this.rows.size();
		return taken;
	}

	synchronized void release(StorePosition archived) {
		this.rows.subList(0, Math.max(0, firstAfter(archived) - 1)).clear();
	}

	/**
	 * Returns the index of the first row after the position. If there is no such row,
	 * returns the index of the last row.
	 */
	private int firstAfter(StorePosition position) {
		int row = 0;
		while (row < this.rows.size() - 1 && this.rows.get(row).position.index() <= position.index()) {
			row++;
		}
		return row;
	}

	private long bytesBefore(int row) {
		return this.rows.get(Math.max(0, row - 1)).bytes;
	}

	private Row last() {
		return this.rows.get(this.rows.size() - 1);
	}

	/**
	 * A period with changes.
	 *
	 * @param position the store's position at the end of the period
	 * @param bytes the size of all changes up to its end
	 * @param begin the time of its first change
	 * @param nanos the time between its first and its last change
	 * @param exact see {@link TimedPosition#exact()}
	 */
	private record Row(StorePosition position, long bytes, Instant begin, long nanos, boolean exact) {

	}

}
