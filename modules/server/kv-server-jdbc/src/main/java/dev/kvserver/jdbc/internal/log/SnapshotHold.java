package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.Uninterruptibles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.jdbc.internal.sql.DatabaseConnection;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.server.failure.StorageException;

/**
 * Keeps the leader from deleting a snapshot and the rows after it while this instance
 * loads them. A thread renews a row in the database, so the hold of an instance that dies
 * expires by itself. A quick startup writes no hold, since the leader waits a while
 * before it deletes anything. If the hold fails, the load may just have to be repeated.
 */
public final class SnapshotHold implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotHold.class);

	private static final long RENEWAL_SECONDS = 2;

	/** An instance that never catches up must not let the log grow without end. */
	private static final long MAX_RENEWALS = TimeUnit.MINUTES.toSeconds(30) / RENEWAL_SECONDS;

	private final long id = ThreadLocalRandom.current().nextLong();

	private final CountDownLatch closed = new CountDownLatch(1);

	private final SnapshotTable table;

	private final Thread thread;

	/** Prepares a hold, on the connection that later writes the snapshots. */
	public SnapshotHold(DatabaseLog log, SnapshotTable.Snapshot held) {
		this.table = new SnapshotTable(new DatabaseConnection(log.connection().database(), DatabaseLog.TIMEOUT_SECONDS,
				log.metrics().statements()));
		this.thread = DaemonThreads.create("kv-database-hold", () -> run(held));
	}

	/** Begins the hold. Does not block. */
	public void start() {
		this.thread.start();
	}

	private void run(SnapshotTable.Snapshot held) {
		int renewals = 0;
		while (renewals < MAX_RENEWALS
				&& !Uninterruptibles.awaitUninterruptibly(this.closed, RENEWAL_SECONDS, TimeUnit.SECONDS)) {
			renewals++;
			try {
				this.table.hold(this.id, held);
			}
			catch (SQLException | StorageException ex) {
				logger.debug("The snapshot could not be held. This is tried again", ex);
			}
		}
		if (renewals > 0) {
			release();
		}
	}

	private void release() {
		try {
			this.table.release(this.id);
		}
		catch (SQLException | StorageException ex) {
			logger.debug("The snapshot stays held for a while", ex);
		}
	}

	/** Ends the hold. Blocks on the database. */
	@Override
	public void close() {
		this.closed.countDown();
		Uninterruptibles.joinUninterruptibly(this.thread);
	}

}
