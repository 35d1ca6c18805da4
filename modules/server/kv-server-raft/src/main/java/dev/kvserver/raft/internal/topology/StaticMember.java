package dev.kvserver.raft.internal.topology;

import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.member.RaftLogSource;
import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;

import static java.util.Objects.requireNonNull;

/** A member of a cluster whose members only clients change, as in etcd. */
final class StaticMember extends PeerTopology {

	StaticMember(CurrentEngine server, RaftProvider raft) {
		super(server, raft);
	}

	@Override
	public LogSource log() {
		return new RaftLogSource(this.raft, requireNonNull(this.server.options().cluster().peers()));
	}

}
