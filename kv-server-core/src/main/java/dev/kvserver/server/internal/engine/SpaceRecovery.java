package dev.kvserver.server.internal.engine;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what an operator of etcd does after a compaction: it defragments the database if
 * that frees a quarter of the quota, and disarms this member's NOSPACE alarm if there is
 * space again.
 */
final class SpaceRecovery implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(SpaceRecovery.class);

	private static final long CHECK_NANOS = 1_000_000_000L;

	private final MvccStore store;

	private final Storage storage;

	private final SpaceQuota quota;

	private final QuotaAlarm alarm;

	private final Executor maintenance;

	/** The compaction after which the size of the files was last checked. */
	private long checkedRevision = -1;

	private volatile boolean defragmenting;

	SpaceRecovery(MvccStore store, Storage storage, SpaceLimits space, Executor maintenance) {
		this.store = store;
		this.storage = storage;
		this.quota = space.quota();
		this.alarm = space.alarm();
		this.maintenance = maintenance;
	}

	@Override
	public int doWork() {
		HistorySize now = this.store.historySize();
		if (!now.removing() && !this.defragmenting && now.compactRevision() != this.checkedRevision) {
			defragmentLater(now.compactRevision());
		}
		// Require some headroom, or the next writes would raise the alarm again.
		if (now.liveBytes() < this.quota.maxBytes() - this.quota.maxBytes() / 16 && !this.quota.isOutOfSpace()) {
			this.alarm.disarm();
		}
		return 0;
	}

	/**
	 * Hands the work to the maintenance executor, since even reading the database size
	 * takes a lock that can block on the disk.
	 */
	private void defragmentLater(long compactRevision) {
		this.defragmenting = true;
		try {
			this.maintenance.execute(this::defragmentIfNeeded);
			this.checkedRevision = compactRevision;
		}
		catch (RejectedExecutionException ex) {
			// The engine is closing, or clients have requested defragmentations.
			this.defragmenting = false;
		}
	}

	private void defragmentIfNeeded() {
		try {
			if (this.storage.sizeBytes() - this.store.sizeInUseBytes() > this.quota.reportedBytes() / 4) {
				this.store.metrics().maintenance().defragment(this.storage::defragment);
			}
		}
		catch (StorageException ex) {
			logger.warn("The database could not be defragmented: {}", ex.getMessage());
		}
		finally {
			this.defragmenting = false;
		}
	}

	@Override
	public long idleNanos() {
		return CHECK_NANOS;
	}

}
