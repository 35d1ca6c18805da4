package dev.kvserver.server.internal.engine.serving;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.transport.http.DebugVarsRoute;
import dev.kvserver.server.internal.transport.http.HealthCheck;
import dev.kvserver.server.internal.transport.http.HealthRoute;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.MetricsRoute;
import dev.kvserver.server.internal.transport.http.ProbeRoutes;
import dev.kvserver.server.internal.transport.http.VersionRoute;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The HTTP routes besides the JSON gateway.
 */
final class Endpoints {

	private final KvServerOptions options;

	private final Engine engine;

	/** The state behind the probes. */
	private final HealthCheck health;

	Endpoints(KvServerOptions options, Engine engine, HealthCheck health) {
		this.options = options;
		this.engine = engine;
		this.health = health;
	}

	List<HttpRoute> routes() {
		List<HttpRoute> routes = new ArrayList<>();
		HttpEndpoints wanted = this.options.endpoints();
		if (wanted.version()) {
			routes.add(VersionRoute.of(this::versions));
		}
		if (wanted.health()) {
			routes.addAll(ProbeRoutes.of(this.health, this.engine.metrics().health()));
			routes.add(HealthRoute.of(this.health, this.engine.metrics().health()));
		}
		if (wanted.metrics()) {
			routes.add(MetricsRoute.of(this.engine.metrics().registry(), this.engine.metrics().scrapes(),
					this.engine.workers().scrapes()));
		}
		if (wanted.debugVars()) {
			routes.add(DebugVarsRoute.of(this::raftStatus));
		}
		return routes;
	}

	/** The storage version always equals the cluster version. */
	private VersionRoute.Versions versions() {
		String cluster = this.engine.membership().version().now().toString();
		return new VersionRoute.Versions(this.options.version(), cluster, cluster);
	}

	/**
	 * The state of the consensus in etcd's format. The leader includes the progress of
	 * all members.
	 */
	private String raftStatus() {
		Consensus consensus = this.engine.consensus();
		Leadership leadership = consensus.leadership();
		long self = this.engine.data().memberId();
		String progress = leadership.isLeading() ? this.engine.membership()
			.members()
			.stream()
			.map((member) -> progress(member.getID(),
					(member.getID() == self) ? consensus.committedIndex()
							: consensus.peer(member.getID()).matchIndex()))
			.collect(Collectors.joining(",")) : "";
		return "{\"id\":" + hex(self) + ",\"term\":" + leadership.term() + ",\"vote\":" + hex(leadership.leaderId())
				+ ",\"commit\":" + consensus.committedIndex() + ",\"lead\":" + hex(leadership.leaderId())
				+ ",\"raftState\":\"" + (leadership.isLeading() ? "StateLeader" : "StateFollower") + "\",\"applied\":"
				+ consensus.appliedIndex(this.engine.store().view().appliedIndex()) + ",\"progress\":{" + progress
				+ "},\"leadtransferee\":\"0\"}";
	}

	private static String progress(long memberId, long match) {
		return hex(memberId) + ":{\"match\":" + match + ",\"next\":" + (match + 1) + ",\"state\":\"StateReplicate\"}";
	}

	private static String hex(long id) {
		return '"' + Long.toHexString(id) + '"';
	}

}
