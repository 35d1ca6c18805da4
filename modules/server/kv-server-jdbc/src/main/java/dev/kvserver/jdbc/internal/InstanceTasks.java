package dev.kvserver.jdbc.internal;

import java.util.List;

import dev.kvserver.jdbc.internal.log.DatabaseConsensus;
import dev.kvserver.server.internal.engine.membership.MemberTasks;

/** The work of an instance that shares a database, beyond that of a single server. */
final class InstanceTasks implements MemberTasks {

	private final DatabaseConsensus consensus;

	InstanceTasks(DatabaseConsensus consensus) {
		this.consensus = consensus;
	}

	@Override
	public void advertise(List<String> clientUrls) {
		this.consensus.advertise(clientUrls);
	}

	@Override
	public String missingLeader() {
		return this.consensus.outage();
	}

	/** An instance that works only lacks a leader while the database is away. */
	@Override
	public String outage() {
		return this.consensus.outage();
	}

}
