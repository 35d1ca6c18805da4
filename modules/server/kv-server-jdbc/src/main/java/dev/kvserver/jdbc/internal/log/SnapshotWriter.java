package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.jdbc.internal.sql.DatabaseConnection;
import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.Counter;

/**
 * Keeps the tables bounded. The leader writes a snapshot when the log since the last
 * snapshot has grown as large as that snapshot, so snapshots are a constant share of all
 * data written. The replaced rows and snapshots are deleted a little later, which gives
 * lagging or starting instances time to read them. They are not deleted while an instance
 * has a {@link SnapshotHold} on them. This class has its own thread and connection, so it
 * does not block writes.
 */
final class SnapshotWriter implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotWriter.class);

	/** Deleting many rows can take long. */
	private static final int TIMEOUT_SECONDS = 60;

	private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

	/** The time within which all instances are expected to have passed a snapshot. */
	private static final Duration RETENTION = Duration.ofSeconds(15);

	/**
	 * The size of the log after a snapshot that ends its retention early, unless the
	 * snapshot is larger. An instance that is so far behind has to load the store again.
	 */
	private static final long RETENTION_BYTES = 64 << 20;

	private static final long MIN_LOG_BYTES = 8 << 20;

	/**
	 * The overhead that is counted for each row in addition to its payload, so that a log
	 * of only heartbeats is also trimmed.
	 */
	private static final long ROW_BYTES = 512;

	private final long memberId;

	private final DatabaseConnection connection;

	private final SnapshotTable table;

	private final LogFollower follower;

	private final Leadership leadership;

	private final Counter failures;

	/** The id of the snapshot before which everything is deleted. */
	private long keptId;

	private long idleNanos = CHECK_NANOS;

	private volatile boolean stopped;

	SnapshotWriter(DatabaseLog log, LogFollower follower, Leadership leadership) {
		this.connection = new DatabaseConnection(log.connection().database(), TIMEOUT_SECONDS,
				log.metrics().statements());
		this.memberId = log.memberId();
		this.table = new SnapshotTable(this.connection);
		this.follower = follower;
		this.leadership = leadership;
		this.failures = log.metrics().snapshotFailures();
	}

	@Override
	public int doWork() {
		this.idleNanos = CHECK_NANOS;
		if (this.leadership.leaderId() != this.memberId) {
			return 0;
		}
		try {
			maintain();
		}
		catch (SQLException | StorageException ex) {
			if (!this.stopped) {
				this.failures.increment();
				this.idleNanos = RETRY_NANOS;
				logger.warn("The log in the database could not be replaced by a snapshot. This is tried again: {}",
						ex.getMessage());
			}
		}
		return 0;
	}

	private void maintain() throws SQLException {
		SnapshotTable.Snapshot newest = newestIntact();
		if (newest != null && newest.age().compareTo(RETENTION) < 0
				&& logBytesAfter(newest) < Math.max(RETENTION_BYTES, newest.header().getSizeBytes())) {
			return;
		}
		if (newest != null && newest.id() != this.keptId) {
			if (this.table.isOlderSnapshotHeld(newest)) {
				return;
			}
			this.table.deleteBefore(newest);
			this.keptId = newest.id();
		}
		if (newest == null || isDue(newest)) {
			LogFollower.PinnedLog pinned = this.follower.pin();
			try (Storage.Pinned content = pinned.content()) {
				this.table.write(content, pinned.position(), pinned.header());
			}
			logger.debug("Wrote a snapshot at row {}", pinned.position().seq());
		}
	}

	private SnapshotTable.@Nullable Snapshot newestIntact() throws SQLException {
		try {
			return this.table.newest();
		}
		catch (StorageException ex) {
			logger.error("The newest snapshot in the database is damaged. This instance writes another one");
			return null;
		}
	}

	/** Whether the log has outgrown a snapshot, or the data or the quota has shrunk. */
	private boolean isDue(SnapshotTable.Snapshot newest) {
		long dataBytes = this.follower.quota().snapshotBytes();
		long savedBytes = newest.header().getSizeBytes();
		return logBytesAfter(newest) > Math.max(MIN_LOG_BYTES, savedBytes) || savedBytes > MIN_LOG_BYTES + 2 * dataBytes
				|| this.follower.quota().hasShrunkSince(newest.position().seq());
	}

	private long logBytesAfter(SnapshotTable.Snapshot snapshot) {
		LogPosition from = snapshot.position();
		LogPosition to = this.follower.position();
		return to.totalBytes() - from.totalBytes() + (to.seq() - from.seq()) * ROW_BYTES;
	}

	@Override
	public long idleNanos() {
		return this.idleNanos;
	}

	/** Ends the current snapshot, and prevents further ones. Any thread. */
	void stop() {
		this.stopped = true;
		this.connection.abort();
	}

}
