package dev.kvserver.raft.internal.topology;

import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.Topology;
import dev.kvserver.server.internal.engine.supervision.TopologyProvider;
import dev.kvserver.server.options.PeerOptions;

/** Chooses among the ways to run with a peer port. */
public final class RaftTopologyProvider implements TopologyProvider {

	@Override
	public Topology create(CurrentEngine server) {
		RaftProvider raft = new RaftProvider();
		PeerOptions peers = server.options().cluster().peers();
		if (peers == null) {
			return new GrowingServer(server, raft);
		}
		return (peers.autopilot() != null) ? new Replica(server, raft) : new StaticMember(server, raft);
	}

}
