package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;

/** The log of a single server, in its data directory or in memory. */
public enum OwnLog implements LogSource {

	/** The only instance, since the engine has all state. */
	INSTANCE;

	@Override
	public DirectoryOpener directory(DirectoryOpener.Context context) {
		return new DirectoryOpener(context);
	}

	@Override
	public Membership members(KvServerOptions options, OpenedData data) {
		// The own member may only be in the log.
		return Membership.load(data.storage(), data.memberId(), ClusterOptions.DEFAULTS.peerUrls(), options.version());
	}

	@Override
	public Consensus open(ConsensusOpener opener) {
		return opener.standalone();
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
