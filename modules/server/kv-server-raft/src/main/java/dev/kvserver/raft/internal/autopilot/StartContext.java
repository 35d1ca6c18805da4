package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.engine.startup.BackupLocationView;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * The inputs of a {@link StartPolicy}.
 *
 * @param options the configuration
 * @param own the state of this replica's local data
 * @param view the responses of the replicas
 * @param location the backup location
 * @param uptime the time since the start of the replica
 * @param superseded for how long {@link ClusterView#isSuperseded()} has been true
 */
record StartContext(KvServerOptions options, LocalData own, ClusterView view, BackupLocationView location,
		Duration uptime, Duration superseded) {

	/**
	 * Returns the member that the operator wants to continue alone. The request works
	 * once: it expires when this replica is in a cluster with a leader.
	 * @return the name; {@code null} if there is no request, or if it has expired
	 */
	@Nullable String forcedMember() {
		String member = requireNonNull(this.options.cluster().autopilot()).forcedMember();
		return this.own.directory().forceDone().equals(member) ? null : member;
	}

	boolean isForcedMember() {
		return this.options.name().equals(forcedMember());
	}

	StartAdmission admission(boolean recovering) {
		return StartAdmission.of(ClusterView.history(this.view.self()), ClusterView.lastWrite(this.view.self()),
				recovering, this.options.store().discardedBranches(), this.location);
	}

}
