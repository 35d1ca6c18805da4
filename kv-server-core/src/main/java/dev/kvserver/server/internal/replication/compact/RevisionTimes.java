package dev.kvserver.server.internal.replication.compact;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

import dev.kvserver.api.Clock;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Which revisions the store had at earlier times. etcd keeps these in memory, and so
 * never compacts if it is restarted more often than its retention. Here they are also in
 * a file: pairs of milliseconds since 1970 and revision, and a checksum. Without the
 * file, the history is only kept for one more retention, so failures are just logged.
 * <p>
 * Used by one thread at a time; blocks on the disk.
 */
public final class RevisionTimes {

	private static final Logger logger = LimitedLogger.getLogger(RevisionTimes.class);

	private static final int PAIR_BYTES = 2 * Long.BYTES;

	/** More than a retention of 100 years needs. */
	private static final int FILE_BYTES_MAX = 256 << 20;

	private final Clock clock;

	private final @Nullable Location location;

	/** Oldest first, with ascending revisions. */
	private final Deque<Recorded> recorded = new ArrayDeque<>();

	/**
	 * Reads the times that were recorded before.
	 * @param clock the source of time
	 * @param location the file, {@code null} for data in memory
	 * @param revision the current revision; later ones were lost, and are ignored
	 */
	public RevisionTimes(Clock clock, @Nullable Location location, long revision) {
		this.clock = clock;
		this.location = location;
		try {
			if (location != null && location.disk().list(location.directory()).contains(location.file())) {
				load(location, revision);
			}
		}
		catch (StorageException ex) {
			logger.warn("The times of earlier revisions cannot be read: {}", ex.getMessage());
		}
	}

	private void load(Location location, long revision) {
		ByteBuffer content;
		try (DiskFile file = location.disk().open(location.file())) {
			content = ByteBuffer.allocate((int) Math.min(file.size(), FILE_BYTES_MAX));
			file.read(content, 0);
		}
		int end = content.capacity() - Integer.BYTES;
		if (end % PAIR_BYTES != 0 || content.getInt(end) != checksum(content, end)) {
			throw new StorageException(location.file() + " is damaged", null);
		}
		long nowMillis = this.clock.now().toEpochMilli();
		long nowNanos = this.clock.nanoTime();
		for (int at = 0; at < end && content.getLong(at + Long.BYTES) <= revision; at += PAIR_BYTES) {
			long ageNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, nowMillis - content.getLong(at)));
			this.recorded.add(new Recorded(nowNanos - ageNanos, content.getLong(at + Long.BYTES)));
		}
	}

	/** Records the current revision. */
	void record(long revision) {
		if (!this.recorded.isEmpty() && this.recorded.getLast().revision() >= revision) {
			return;
		}
		this.recorded.add(new Recorded(this.clock.nanoTime(), revision));
		if (this.location != null) {
			save(this.location);
		}
	}

	private void save(Location location) {
		long nowMillis = this.clock.now().toEpochMilli();
		long nowNanos = this.clock.nanoTime();
		ByteBuffer content = ByteBuffer.allocate(this.recorded.size() * PAIR_BYTES + Integer.BYTES);
		for (Recorded each : this.recorded) {
			content.putLong(nowMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos - each.nanos()))
				.putLong(each.revision());
		}
		content.putInt(checksum(content, content.position()));
		try {
			location.disk().replace(location.file(), content.flip());
		}
		catch (StorageException ex) {
			logger.warn("The times of revisions cannot be stored: {}", ex.getMessage());
		}
	}

	private static int checksum(ByteBuffer content, int length) {
		CRC32C crc = new CRC32C();
		crc.update(content.slice(0, length));
		return (int) crc.getValue();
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

	/**
	 * Where the times are stored.
	 *
	 * @param disk the disk
	 * @param directory the data directory
	 */
	public record Location(Disk disk, Path directory) {

		Path file() {
			return this.directory.resolve("times");
		}

	}

	private record Recorded(long nanos, long revision) {
	}

}
