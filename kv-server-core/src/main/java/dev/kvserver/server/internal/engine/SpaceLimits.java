package dev.kvserver.server.internal.engine;

import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.StoreOptions;
import org.jspecify.annotations.Nullable;

/**
 * What keeps the data of an engine from outgrowing its quota, its heap and its disk.
 *
 * @param quota rejects requests that need space while there is none
 * @param diskAlarm watches the free space on the disk, {@code null} for data in memory
 */
record SpaceLimits(SpaceQuota quota, @Nullable DiskAlarm diskAlarm) {

	/**
	 * A single server only reports the alarm while its disk or heap is full. A member of
	 * a cluster raises it for all.
	 */
	static SpaceLimits of(StoreOptions options, OpenedData data, long segmentBytes, AlarmStore alarms,
			Consensus consensus, HeapQuota heap) {
		QuotaAlarm alarm = new QuotaAlarm(alarms, consensus.proposer(), data.memberId());
		SpaceQuota quota = new SpaceQuota(options.quotaBytes(), data.storage()::sizeBytes, alarm, heap);
		boolean alone = consensus.leadership().isAlone();
		alarms.setTemporary(() -> (alone && quota.isOutOfSpace()) ? alarm.member() : null);
		Runnable onFull = alone ? () -> {
		} : alarm;
		FreeSpace freeSpace = data.freeSpace();
		return new SpaceLimits(quota,
				(freeSpace != null) ? new DiskAlarm(freeSpace, segmentBytes, quota, onFull) : null);
	}

}
