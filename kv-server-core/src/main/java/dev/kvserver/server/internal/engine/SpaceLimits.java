package dev.kvserver.server.internal.engine;

import java.util.function.BooleanSupplier;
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
	 * a cluster raises it for all. With an autopilot, it only reports it, too, and the
	 * leader decides for all. If history is compacted early, it makes room for writes, so
	 * the quota does not count it.
	 */
	static SpaceLimits of(KvServerOptions options, OpenedData data, long segmentBytes, ReplicatedState state,
			Consensus consensus, HeapQuota heap) {
		boolean early = options.compaction().early();
		AlarmStore alarms = state.alarms();
		QuotaAlarm alarm = new QuotaAlarm(alarms, consensus.proposer(), data.memberId(), early);
		LongSupplier size = early ? () -> state.store().historySize().liveBytes() : data.storage()::sizeBytes;
		boolean alone = consensus.leadership().isAlone();
		boolean piloted = options.cluster().autopilot() != null;
		Runnable noAlarm = () -> {
		};
		SpaceQuota quota = new SpaceQuota(options.store().quotaBytes(), size, piloted ? noAlarm : alarm, heap);
		BooleanSupplier reported = piloted ? () -> !quota.shortage().isEmpty() : () -> alone && quota.isOutOfSpace();
		alarms.setTemporary(() -> reported.getAsBoolean() ? alarm.member() : null);
		FreeSpace freeSpace = data.freeSpace();
		if (freeSpace == null) {
			return new SpaceLimits(quota, alarm, null);
		}
		DiskAlarm disk = new DiskAlarm(freeSpace, segmentBytes, quota, (alone || piloted) ? noAlarm : alarm, piloted);
		if (piloted) {
			// The leader must not count on a member that has not looked yet.
			disk.check();
		}
		return new SpaceLimits(quota, alarm, disk);
	}

}
