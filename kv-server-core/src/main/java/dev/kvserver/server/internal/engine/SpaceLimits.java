package dev.kvserver.server.internal.engine;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The limits on the data of an engine: storage quota, heap and disk space.
 *
 * @param quota rejects requests that need space while there is none
 * @param alarm the NOSPACE alarm of this member
 * @param diskAlarm watches the free space on the disk, {@code null} for data in memory
 */
record SpaceLimits(SpaceQuota quota, QuotaAlarm alarm, @Nullable DiskAlarm diskAlarm) {

	/**
	 * Creates the limits. A single server reports NOSPACE only while its disk or heap is
	 * full. A cluster member raises the alarm for the whole cluster, unless the leader is
	 * in charge of the alarm. With early compaction, history does not count toward the
	 * quota, since it is compacted to make room for writes.
	 */
	static SpaceLimits of(OpenedLog log, long segmentBytes) {
		ConsensusParts parts = log.parts();
		KvServerOptions options = parts.options();
		OpenedData data = parts.data();
		ReplicatedState state = parts.state();
		HeapQuota heap = parts.heap();
		SpaceAuthority authority = log.spaceAuthority();
		boolean early = options.earlyCompaction();
		AlarmStore alarms = state.alarms();
		QuotaAlarm alarm = new QuotaAlarm(alarms, log.consensus().proposer(), data.memberId(), early);
		LongSupplier size = early ? () -> state.store().historySize().liveBytes()
				: () -> withoutRemovedRevisions(state.store(), data.storage());
		boolean byLeader = authority == SpaceAuthority.LEADER;
		Runnable noAlarm = () -> {
		};
		// For a store in a database, the quota is enforced as a heap limit.
		SpaceQuota quota = new SpaceQuota((heap.quota() != null) ? -1 : options.store().quotaBytes(), size,
				byLeader ? noAlarm : alarm, heap, parts.apply().pacer()::isMakingRoom);
		BooleanSupplier reported = switch (authority) {
			case SERVER -> quota::isOutOfSpace;
			case EACH_MEMBER -> () -> false;
			case LEADER -> () -> !quota.shortage().isEmpty();
		};
		alarms.setTemporary(() -> reported.getAsBoolean() ? alarm.member() : null);
		if (!(data instanceof OpenedData.OnDisk files)) {
			return new SpaceLimits(quota, alarm, null);
		}
		DiskAlarm disk = new DiskAlarm(files.freeSpace(), segmentBytes, quota,
				(authority == SpaceAuthority.EACH_MEMBER) ? alarm : noAlarm, byLeader);
		if (byLeader) {
			// Check now, so that a full disk is never reported to the leader as free.
			disk.check();
		}
		return new SpaceLimits(quota, alarm, disk);
	}

	/** Revisions that a compaction has removed stay in RocksDB's files for a while. */
	private static long withoutRemovedRevisions(MvccStore store, Storage storage) {
		return (store.historySize().compactRevision() > 0) ? store.sizeInUseBytes() : storage.sizeBytes();
	}

}
