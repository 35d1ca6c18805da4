package dev.kvserver.server.internal.engine.startup;

import java.util.function.Consumer;

import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.log.EntryLevels;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The parts from which a {@link LogSource} opens the consensus of an engine.
 *
 * @param options the options of the engine
 * @param data its data
 * @param state the state that was last stored
 * @param apply applies entries to that state
 * @param heap the limit for the memory of that state
 * @param disk the disk and the build
 * @param leaderCalls processes calls on the leader
 * @param scheduler creates threads
 * @param onFailure makes the engine fail
 */
public record ConsensusParts(KvServerOptions options, OpenedData data, ReplicatedState state, ApplyLoop apply,
		HeapQuota heap, DiskOptions disk, LeaderCallHandler leaderCalls, Scheduler scheduler,
		Consumer<Throwable> onFailure) {

	/** Returns the limits for proposals. */
	public LogLimits limits() {
		int headerBytes = RequestSizes.headerBytes(this.data.memberId());
		return LogLimits.DEFAULTS.withRequestBytesMax(Math.max(1, this.options.port().maxRequestBytes() - headerBytes))
			.within(MemoryPlan.of(this.options))
			.withFormat(EntryLevels.CURRENT, this.state.format()::active);
	}

	/** Returns the index of the last applied entry. Any thread. */
	public long appliedIndex() {
		return this.state.store().view().appliedIndex();
	}

}
