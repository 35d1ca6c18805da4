package dev.kvserver.server.internal.engine.startup;

import java.security.SecureRandom;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.TermStart;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StandaloneConsensus;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.LogRetention;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/** The log of a single server, in its data directory or in memory. */
public enum OwnLog implements LogSource {

	/** The only instance, since the engine has all state. */
	INSTANCE;

	@Override
	public Membership members(KvServerOptions options, OpenedData data) {
		// The own member may only be in the log.
		return Membership.load(data.storage(), data.memberId(), ClusterOptions.DEFAULTS.peerUrls(), options.version());
	}

	/** Replays the log and begins a new term. */
	@Override
	public Consensus open(ConsensusParts parts) {
		Log log = requireNonNull(parts.data().log());
		log.replay(parts.appliedIndex(), parts.apply()::apply);
		boolean fresh = log.lastIndex() < Log.FIRST_INDEX && parts.data().start().restore() == null;
		List<LogEntry> entries = TermStart.entries(log, parts.state().membership(), parts.options().name(),
				parts.options().cluster().peerUrls(), new SecureRandom().nextLong());
		log.append(entries);
		parts.apply().apply(entries);
		raiseFormat(log, parts, fresh);
		Agent retention = (log instanceof SegmentLog files) ? new LogRetention(files, parts.data().storage(),
				parts::appliedIndex, parts.disk().segmentBytes(), parts.options()) : null;
		return new StandaloneConsensus(log, parts.apply(), parts.data().memberId(), parts.limits(),
				parts.options().sync(), parts.options().clock(), retention, parts.leaderCalls(), parts.scheduler());
	}

	/** A single server does not know the builds of members that were added to it. */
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

	@Override
	public MemberTasks tasks(MemberTasks.Context context) {
		return MemberTasks.NONE;
	}

	@Override
	public SpaceAuthority spaceAuthority() {
		return SpaceAuthority.SERVER;
	}

}
