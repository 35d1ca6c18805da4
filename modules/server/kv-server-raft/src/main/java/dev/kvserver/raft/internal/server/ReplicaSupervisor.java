package dev.kvserver.raft.internal.server;

import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.Supervisor;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * Wraps the {@link Supervisor} of a replica. The {@link Autopilot} decides whether there
 * is a member to supervise, and handles the failures that replacing the member would fix.
 */
final class ReplicaSupervisor implements Agent {

	private final CurrentEngine engine;

	private final Autopilot autopilot;

	/** The leader that the autopilot has last seen. */
	private long polledLeaderId;

	ReplicaSupervisor(CurrentEngine engine, Autopilot autopilot) {
		this.engine = engine;
		this.autopilot = autopilot;
	}

	@Override
	public int doWork() {
		if (this.engine.isClosed()) {
			return 0;
		}
		this.autopilot.act();
		reportLeader();
		Supervisor local = this.engine.supervisor();
		if (!this.autopilot.isMember()) {
			local.rest();
			return 0;
		}
		Throwable failure = local.check();
		if (failure == null) {
			return 0;
		}
		if (!this.autopilot.takes(failure)) {
			local.handle(failure);
		}
		return 1;
	}

	/** Without an engine, nothing else reports the changes of the leader. */
	private void reportLeader() {
		long leaderId = this.autopilot.status().leaderId();
		if (leaderId != this.polledLeaderId && this.engine.get() == null) {
			this.engine.leaderChanged();
		}
		this.polledLeaderId = leaderId;
	}

	@Override
	public long idleNanos() {
		return this.engine.supervisor().idleNanos();
	}

}
