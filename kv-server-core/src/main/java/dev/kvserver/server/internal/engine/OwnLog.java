package dev.kvserver.server.internal.engine;

import java.security.SecureRandom;
import java.util.List;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.DirectoryOpener;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.TermStart;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StandaloneConsensus;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.LogRetention;
import dev.kvserver.server.internal.replication.log.LogSync;
import dev.kvserver.server.internal.replication.log.MemoryLog;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.SyncPolicy;
import org.jspecify.annotations.Nullable;

/** The log of a single server, in its data directory or in memory. */
public enum OwnLog implements LogProvider {

	/** The singleton instance. It is stateless, since the engine holds all state. */
	INSTANCE;

	@Override
	public boolean supportsRestore() {
		return true;
	}

	@Override
	public OpenedLog open(LogContext context) {
		return (context.options().store().dataDirectory() != null) ? openOnDisk(context) : openInMemory(context);
	}

	private static OpenedLog openOnDisk(LogContext context) {
		DirectoryOpener opener = new DirectoryOpener(context.directory());
		DirectoryOpener.Opened opened = opener.open();
		SegmentLog log = opener.openOwnLog(opened);
		opened.directory().complete();
		opener.deleteHistory();
		ConsensusParts parts = beginTerm(context, opened.data(), log);
		KvServerOptions options = context.options();
		Agent sync = (options.sync() instanceof SyncPolicy.Interval interval)
				? new LogSync(log, interval, options.clock()) : null;
		Agent retention = new LogRetention(log, opened.data().storage(), parts::appliedIndex,
				context.disk().segmentBytes(), options);
		return withConsensus(context, parts, log, sync, retention);
	}

	private static OpenedLog openInMemory(LogContext context) {
		MemoryStorage storage = context.memory();
		Build build = context.disk().build();
		RestoreOptions source = context.start().restore();
		if (source != null) {
			try (DatabaseImport restored = DatabaseImport.open(source.from(), source.bumpRevision(), build)) {
				restored.into(storage, false);
			}
		}
		storage.resume();
		Log log = context.closer().add(new MemoryLog(AppliedIndex.read(storage), AppliedIndex.readTerm(storage)));
		return resume(context, OpenedData.disposable(storage, MemberIdentity.of(context.options().cluster()), build),
				log);
	}

	/** Loads the members from the data of a single server. Blocks on the disk. */
	public static Membership members(KvServerOptions options, OpenedData data) {
		// This member's entry may be in the log, but not in the storage yet.
		return Membership.load(data.storage(), data.memberId(), ClusterOptions.DEFAULTS.peerUrls(), options.version());
	}

	/**
	 * Loads the state, replays a log that only this server writes, and begins a new term.
	 * Blocks.
	 */
	public static OpenedLog resume(LogContext context, OpenedData data, Log log) {
		return withConsensus(context, beginTerm(context, data, log), log, null, null);
	}

	private static ConsensusParts beginTerm(LogContext context, OpenedData data, Log log) {
		ConsensusParts parts = context.load(data, members(context.options(), data));
		log.replay(parts.appliedIndex(), parts.apply()::apply);
		boolean fresh = log.lastIndex() < Log.FIRST_INDEX && context.start().restore() == null;
		List<LogEntry> entries = TermStart.entries(log, parts.state().membership(), parts.options().name(),
				parts.options().cluster().peerUrls(), new SecureRandom().nextLong());
		log.append(entries);
		parts.apply().apply(entries);
		raiseFormat(log, parts, fresh);
		return parts;
	}

	private static OpenedLog withConsensus(LogContext context, ConsensusParts parts, Log log, @Nullable Agent sync,
			@Nullable Agent retention) {
		Consensus consensus = new StandaloneConsensus(log, parts.apply(), parts.data().memberId(), parts.limits(), sync,
				retention, context.leaderCalls(), parts.scheduler());
		return new OpenedLog(parts, consensus, MemberTasks.NONE, SpaceAuthority.SERVER);
	}

	/**
	 * Raises the format level, unless other members have been added, since a single
	 * server does not know their builds.
	 */
	private static void raiseFormat(Log log, ConsensusParts parts, boolean fresh) {
		FormatLevel format = parts.state().format();
		InternalRaftRequest rise;
		while (parts.state().membership().others().isEmpty()
				&& (rise = format.due(List.of(format.build()), parts.options().maxFormatLevel(), fresh)) != null) {
			format.prepare(rise.getFormatLevel());
			List<LogEntry> entries = List.of(new LogEntry(log.lastIndex() + 1, log.term(), rise, null));
			log.append(entries);
			parts.apply().apply(entries);
		}
	}

}
