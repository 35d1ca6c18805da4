package dev.kvserver.raft.internal.server;

import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.raft.internal.member.RaftTasks;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.runtime.StatusSource;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import org.jspecify.annotations.Nullable;

/** Adds what the {@link Autopilot} knows about the other replicas to the local status. */
final class ReplicaStatus implements StatusSource {

	private final StatusSource local;

	private final CurrentEngine engine;

	private final Autopilot autopilot;

	ReplicaStatus(StatusSource local, CurrentEngine engine, Autopilot autopilot) {
		this.local = local;
		this.engine = engine;
		this.autopilot = autopilot;
	}

	@Override
	public KvServerHealth health() {
		Engine current = this.engine.get();
		KvServerHealth own = this.local.health();
		// The engine can be opened or closed while its health is read.
		boolean withoutEngine = current == null || this.engine.get() == null;
		if (withoutEngine && !this.engine.isClosed() && this.engine.liveness().isUp()) {
			return KvServerHealth.running(this.autopilot.reason());
		}
		return (own.up() && !own.reason().isEmpty()) ? KvServerHealth.running(this.autopilot.explain(own.reason()))
				: own;
	}

	@Override
	public boolean hasLeader() {
		return this.autopilot.forwards() ? cluster().leaderId() != 0 : this.local.hasLeader();
	}

	@Override
	public String outage() {
		if (!this.autopilot.forwards()) {
			return this.local.outage();
		}
		String missing = this.autopilot.missingMajority();
		return missing.isEmpty() ? "" : RaftTasks.NO_MAJORITY + missing;
	}

	@Override
	public @Nullable RuntimeException exclusion() {
		RuntimeException own = this.local.exclusion();
		boolean replaceable = own instanceof MembershipException reason && reason.isReplaceable();
		return (own == null || replaceable) ? this.autopilot.unsupported() : own;
	}

	@Override
	public KvFormatStatus formats() {
		return (this.engine.get() != null) ? this.local.formats() : this.autopilot.formats();
	}

	@Override
	public KvClusterStatus cluster() {
		return this.autopilot.status();
	}

}
