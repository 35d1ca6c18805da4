package dev.kvserver.server.internal.engine;

import java.util.function.LongSupplier;

import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;

/**
 * What keeps the data of an engine from outgrowing its quota, its heap and its disk.
 *
 * @param quota rejects requests that need space while there is none
 * @param alarm the NOSPACE alarm of this member
 * @param diskAlarm watches the free space on the disk, {@code null} for data in memory
 */
record SpaceLimits(SpaceQuota quota, QuotaAlarm alarm, @Nullable DiskAlarm diskAlarm) {

	/**
	 * A single server only reports the alarm while its disk or heap is full. A member of
	 * a cluster raises it for all. If history is compacted early, it makes room for
	 * writes, so the quota does not count it.
	 */
	static SpaceLimits of(KvServerOptions options, OpenedData data, long segmentBytes, ReplicatedState state,
			Consensus consensus, HeapQuota heap) {
		boolean early = options.compaction().early();
		AlarmStore alarms = state.alarms();
		QuotaAlarm alarm = new QuotaAlarm(alarms, consensus.proposer(), data.memberId(), early);
		LongSupplier size = early ? () -> state.store().historySize().liveBytes() : data.storage()::sizeBytes;
		SpaceQuota quota = new SpaceQuota(options.store().quotaBytes(), size, alarm, heap);
		boolean alone = consensus.leadership().isAlone();
		alarms.setTemporary(() -> (alone && quota.isOutOfSpace()) ? alarm.member() : null);
		Runnable onFull = alone ? () -> {
		} : alarm;
		FreeSpace freeSpace = data.freeSpace();
		return new SpaceLimits(quota, alarm,
				(freeSpace != null) ? new DiskAlarm(freeSpace, segmentBytes, quota, onFull) : null);
	}

}
