package dev.kvserver.raft.internal.topology;

import dev.kvserver.server.failure.MissingLibraryException;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.Topology;
import dev.kvserver.server.internal.engine.supervision.TopologyProvider;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.options.PeerOptions;

/** Chooses among the ways to run with a peer port. */
public final class RaftTopologyProvider implements TopologyProvider {

	@Override
	public Topology create(CurrentEngine server) {
		ConsensusProvider raft = ConsensusProvider.find().orElseThrow(MissingLibraryException::ofCluster);
		PeerOptions peers = server.options().cluster().peers();
		if (peers == null) {
			return new GrowingServer(server, raft);
		}
		return (peers.autopilot() != null) ? new Replica(server, raft) : new StaticMember(server, raft);
	}

}
