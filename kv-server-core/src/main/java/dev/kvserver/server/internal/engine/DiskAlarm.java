package dev.kvserver.server.internal.engine;

import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects requests that need space while the disk is almost full, so that there is space
 * left for the log, the database and deletions. A single server reports a NOSPACE alarm,
 * which clears automatically. A cluster member also has to store the writes that other
 * members accept, so it raises the alarm for the whole cluster, unless the leader is in
 * charge of the alarm. Used by one thread; blocks on the disk.
 */
public final class DiskAlarm {

	private static final Logger logger = LoggerFactory.getLogger(DiskAlarm.class);

	private final FreeSpace freeSpace;

	private final long minBytes;

	private final SpaceQuota quota;

	private final Runnable outOfSpace;

	private final boolean byLeader;

	private boolean raised;

	/**
	 * Creates the alarm.
	 * @param freeSpace the free space on the disk
	 * @param minBytes the minimum of free space: as much as the database writes before
	 * log segments can be deleted
	 * @param quota rejects requests while the alarm is active
	 * @param outOfSpace called repeatedly while the disk or the memory is almost full
	 * @param byLeader whether the leader decides about the alarm
	 */
	DiskAlarm(FreeSpace freeSpace, long minBytes, SpaceQuota quota, Runnable outOfSpace, boolean byLeader) {
		this.freeSpace = freeSpace;
		this.minBytes = minBytes;
		this.quota = quota;
		this.outOfSpace = outOfSpace;
		this.byLeader = byLeader;
	}

	/** Checks the free space, and raises or clears the alarm. */
	public void check() {
		this.quota.refresh();
		long free = this.freeSpace.bytes();
		this.quota.setDiskSpace(free, this.minBytes);
		boolean full = free < this.minBytes;
		if (full != this.raised) {
			change(full);
		}
		if (this.quota.isOutOfSpace()) {
			this.outOfSpace.run();
		}
	}

	private void change(boolean full) {
		this.raised = full;
		if (full) {
			logger.warn(
					"The disk with the data has less than {} MB of free space. Writes that need space are rejected "
							+ "until there is more{}",
					this.minBytes >> 20, this.byLeader ? ", unless a majority of the members has space" : "");
		}
		else {
			logger.info("The disk with the data has enough free space again. Writes are accepted");
		}
	}

	/**
	 * Whether an engine can be opened, which needs space for a new log segment and for
	 * the database.
	 */
	public boolean allowsOpening() {
		return hasSpaceToOpen() && this.freeSpace.isWritable();
	}

	/**
	 * Whether the disk is so full that a write failure is expected. If the leader is in
	 * charge of the alarm, the other members keep accepting writes while this disk fills
	 * up.
	 */
	public boolean expectsFailure() {
		return this.byLeader && !hasSpaceToOpen();
	}

	public boolean hasSpaceToOpen() {
		return this.freeSpace.bytes() >= 2 * this.minBytes;
	}

}
