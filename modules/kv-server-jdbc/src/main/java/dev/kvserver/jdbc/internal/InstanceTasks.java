package dev.kvserver.jdbc.internal;

import java.util.List;

import io.grpc.ServerInterceptor;

import dev.kvserver.jdbc.internal.log.DatabaseConsensus;
import dev.kvserver.server.internal.engine.membership.FormatMonitor;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.cluster.CatchUpInterceptor;
import dev.kvserver.server.internal.service.cluster.LeaderInterceptor;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.options.KvServerOptions;

/** The work of an instance that shares a database, beyond that of a single server. */
final class InstanceTasks implements MemberTasks {

	private final ReplicatedState state;

	private final DatabaseConsensus consensus;

	private final LeaderInterceptor leader;

	private final Agent agent;

	InstanceTasks(MemberTasks.Context context, DatabaseConsensus consensus) {
		KvServerOptions options = context.options();
		this.state = context.state();
		this.consensus = consensus;
		this.leader = new LeaderInterceptor(consensus.leadership(), this.state.membership(), options.clock(),
				options.cluster().electionTimeout().toNanos());
		this.agent = new CompositeAgent(this.leader, new FormatMonitor(this.state, consensus, context.term(), options));
	}

	@Override
	public void advertise(List<String> clientUrls) {
		this.consensus.advertise(clientUrls);
	}

	@Override
	public List<ServerInterceptor> interceptors(StartGate gate, ReadBarrier barrier) {
		return List.of(this.leader, new CatchUpInterceptor(gate, this.state.auth(), barrier,
				() -> this.state.store().view().appliedIndex()));
	}

	@Override
	public List<ServerInterceptor> embedderInterceptors() {
		return List.of(this.leader.forStreams());
	}

	@Override
	public String missingLeader() {
		return this.consensus.outage();
	}

	@Override
	public int doWork() throws Exception {
		return this.agent.doWork();
	}

	@Override
	public long idleNanos() {
		return this.agent.idleNanos();
	}

}
