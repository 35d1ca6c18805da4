package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.backup.BackupJournal;
import dev.kvserver.server.internal.replication.compact.RevisionTimes;
import dev.kvserver.server.internal.replication.log.EntryLevels;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;

/**
 * The loaded state of an engine, and the other parts on which its consensus is built.
 *
 * @param options the options of the engine
 * @param data its data
 * @param state the state that was last stored
 * @param apply applies entries to that state
 * @param heap the limit for the memory of that state
 * @param scheduler creates threads
 * @param times when the stored revisions were applied
 * @param journal keeps the applied changes for the backups, {@code null} without backups
 */
public record ConsensusParts(KvServerOptions options, OpenedData data, ReplicatedState state, ApplyLoop apply,
		HeapQuota heap, Scheduler scheduler, RevisionTimes times, @Nullable BackupJournal journal) {

	/** Returns the limits for proposals. */
	public LogLimits limits() {
		int headerBytes = RequestSizes.headerBytes(this.data.memberId());
		return LogLimits.DEFAULTS.withMaxRequestBytes(Math.max(1, this.options.port().maxRequestBytes() - headerBytes))
			.within(MemoryPlan.of(this.options))
			.withFormat(EntryLevels.CURRENT, this.state.format()::active);
	}

	/** Returns the index of the last applied entry. Any thread. */
	public long appliedIndex() {
		return this.state.store().view().appliedIndex();
	}

}
