package dev.kvserver.jdbc.internal;

import java.util.List;

import dev.kvserver.jdbc.internal.log.DatabaseConsensus;
import dev.kvserver.server.internal.engine.membership.MemberTasks;

/**
 * The tasks that an instance with a shared database has in addition to the tasks of a
 * single server.
 */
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

	/** A working instance only lacks a leader while the database is unavailable. */
	@Override
	public String outage() {
		return this.consensus.outage();
	}

}
