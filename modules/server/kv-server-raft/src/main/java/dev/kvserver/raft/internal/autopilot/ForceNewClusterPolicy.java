package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;

import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link StartPolicy} that decides whether a member without a leader
 * continues alone. The operator requests that by naming the member, or by discarding the
 * majority's history. The request is rejected while there is any sign that the cluster is
 * alive or has newer data.
 */
final class ForceNewClusterPolicy {

	static final String OPTION = "'kv.cluster.force-new-cluster' (etcd: --force-new-cluster)";

	/**
	 * How long the other members must have been unreachable. Longer than the JVM caches a
	 * failed DNS lookup.
	 */
	private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(13);

	private ForceNewClusterPolicy() {
	}

	/** Returns {@code otherwise} unless this replica is to force a new cluster. */
	static StartAction of(StartContext now, StartAction otherwise) {
		ClusterView view = now.view();
		if (!view.self().getHasData() || !(now.isForcedMember() || isChosen(view)) || view.hasMajority()) {
			return otherwise;
		}
		String leaders = ClusterView.names(view.others().filter(ClusterView::leads));
		if (!leaders.isEmpty()) {
			return refuse(leaders + " leads a cluster with another id");
		}
		for (Map.Entry<String, ClusterView.PollFailure> silent : view.silent().entrySet()) {
			if (silent.getValue().isRefusal()) {
				return refuse(("a server at %s is alive, and may have a majority: %s. Mend that, and remove %s. "
						+ "If it is only the proxy of a lost member, stop it, or start an empty instance there")
					.formatted(silent.getKey(), silent.getValue().reason(), OPTION));
			}
		}
		if (view.newest() == null || now.uptime().compareTo(UNREACHABLE_TIMEOUT) < 0
				|| view.silent()
					.values()
					.stream()
					.anyMatch((each) -> each.duration().compareTo(UNREACHABLE_TIMEOUT) < 0)) {
			return new StartAction.Wait("This member continues alone unless the others return within %d seconds"
				.formatted(UNREACHABLE_TIMEOUT.toSeconds()), true);
		}
		// The log of a replica without a member cannot be compared, but its writes can.
		String newer = ClusterView.names(view.holders()
			.filter((each) -> each.getVacant()
					? ClusterView.history(view.self()).lacksClientWritesOf(ClusterView.history(each))
					: ClusterView.isAhead(each, view.self())));
		if (!newer.isEmpty()) {
			return refuse("this member lacks data that is on " + newer + ". Name the member with the newest data. "
					+ "To give that data up, move it away");
		}
		return StartPolicy.admitted(now.admission(true), new StartAction.Force(
				now.isForcedMember() ? OPTION + " names it" : "the writes of the majority were given up"));
	}

	/**
	 * Returns why the request to force a new cluster has no effect. The result is empty
	 * if there is no request, or if the decision is up to the named replica, which
	 * reports it itself.
	 * @param done whether this member has had a leader since the request was made
	 */
	static String withoutEffect(@Nullable String named, boolean done, ClusterView view) {
		if (named == null) {
			return "";
		}
		if (done || view.leader() != null) {
			return OPTION + " has no further effect, since the cluster has had a leader while it was set. "
					+ "Remove it. It only works again after a start without it";
		}
		if (view.replicas().stream().noneMatch((each) -> each.getPlace().getName().equals(named))) {
			return OPTION + " has no effect now, since no instance with the name " + named + " responds";
		}
		return view.hasMajority() ? OPTION + " has no effect now, since a majority runs and can elect a leader" : "";
	}

	private static StartAction refuse(String reason) {
		return new StartAction.Refuse("No cluster is forced, since " + reason, false);
	}

	/** Whether this member has the newest data of the history that the operator keeps. */
	private static boolean isChosen(ClusterView view) {
		EpochHistory own = ClusterView.history(view.self());
		return view.others().anyMatch((each) -> each.getDiscarding() && own.divergesFrom(ClusterView.history(each)))
				&& view.isMajorityLost() && Objects.equals(view.self(), view.newest());
	}

	/**
	 * Whether this member must not vote yet, since another member is configured to force
	 * a new cluster. If that member does not respond, the wait is limited.
	 */
	static boolean holdsBack(StartContext now) {
		String named = now.forcedMember();
		return named != null && !now.isForcedMember()
				&& now.view()
					.others()
					.filter((each) -> each.getPlace().getName().equals(named))
					.findFirst()
					.map(ReplicaState::getForcing)
					.orElse(now.uptime().compareTo(UNREACHABLE_TIMEOUT.multipliedBy(2)) < 0);
	}

}
