package dev.kvserver.server.internal.replication.compact;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import dev.kvserver.api.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Which revisions the store had at earlier times. etcd keeps these in memory, and so
 * never compacts if it is restarted more often than its retention. Here they are also in
 * a file: pairs of milliseconds since 1970 and revision, and a checksum. Without the
 * file, the history is only kept for one more retention, so failures are just logged.
 * <p>
 * Used by one thread at a time; blocks on the disk.
 */
public final class RevisionTimes {

	private final Clock clock;

	private final @Nullable TimesFile file;

	/** Oldest first, with ascending revisions. */
	private final Deque<Recorded> recorded = new ArrayDeque<>();

	/**
	 * Reads the times that were recorded before.
	 * @param clock the source of time
	 * @param file the file, {@code null} for data in memory
	 * @param revision the current revision; later ones were lost, and are ignored
	 */
	public RevisionTimes(Clock clock, @Nullable TimesFile file, long revision) {
		this.clock = clock;
		this.file = file;
		if (file != null) {
			load(file.read(2), revision);
		}
	}

	private void load(long[] pairs, long revision) {
		long nowMillis = this.clock.now().toEpochMilli();
		long nowNanos = this.clock.nanoTime();
		for (int at = 0; at < pairs.length && pairs[at + 1] <= revision; at += 2) {
			long ageNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, nowMillis - pairs[at]));
			this.recorded.add(new Recorded(nowNanos - ageNanos, pairs[at + 1]));
		}
	}

	/** Records the current revision. */
	void record(long revision) {
		if (!this.recorded.isEmpty() && this.recorded.getLast().revision() >= revision) {
			return;
		}
		this.recorded.add(new Recorded(this.clock.nanoTime(), revision));
		if (this.file != null) {
			save(this.file);
		}
	}

	private void save(TimesFile file) {
		long nowMillis = this.clock.now().toEpochMilli();
		long nowNanos = this.clock.nanoTime();
		file.write(this.recorded.stream()
			.flatMapToLong((each) -> LongStream.of(nowMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos - each.nanos()),
					each.revision()))
			.toArray());
	}

	/** Returns the newest revision of at least this age or 0, and forgets older ones. */
	long newestOfAge(Duration age) {
		long nowNanos = this.clock.nanoTime();
		Recorded newest = null;
		while (!this.recorded.isEmpty() && nowNanos - this.recorded.getFirst().nanos() >= age.toNanos()) {
			newest = this.recorded.remove();
		}
		if (newest == null) {
			return 0;
		}
		this.recorded.addFirst(newest);
		return newest.revision();
	}

	private record Recorded(long nanos, long revision) {
	}

}
