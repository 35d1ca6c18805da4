package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.raft.internal.autopilot.ClusterView.PollFailure;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.report.KvClusterStatus.Role;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

import static java.util.Objects.requireNonNull;

/** Builds the cluster status and warnings from the states of the replicas. */
final class ClusterReport {

	/** How long the JVM may cache the failed DNS lookup of a restarting pod. */
	private static final Duration RESTART = Duration.ofSeconds(12);

	private final ClusterView view;

	private final @Nullable ReplicaState leader;

	private final List<Member> members;

	private final List<Member> voters;

	ClusterReport(ClusterView view) {
		this.view = view;
		this.leader = view.leader();
		this.members = view.members().stream().sorted(Comparator.comparing(ClusterReport::name)).toList();
		this.voters = MemberLists.voters(this.members);
	}

	/** A member has no name until it has run. */
	static String name(Member member) {
		return member.getName().isEmpty() ? String.join(", ", member.getPeerURLsList()) : member.getName();
	}

	/** Returns this replica's own warnings and the cluster's, without the empty ones. */
	List<ClusterWarning> clusterWarnings(List<ClusterWarning> own) {
		List<ClusterWarning> clusterWarnings = new ArrayList<>(own);
		clusterWarnings.add(new ClusterWarning(Level.ERROR, conflict()));
		if (this.leader != null && !isComplete()) {
			clusterWarnings.add(missing());
		}
		if (this.leader != null) {
			withLeader().forEach((text) -> clusterWarnings.add(ClusterWarning.warning(text)));
		}
		else {
			withoutLeader().forEach((text) -> clusterWarnings.add(ClusterWarning.waiting(text)));
		}
		clusterWarnings.removeIf((clusterWarning) -> clusterWarning.text().isEmpty());
		return clusterWarnings;
	}

	/** Builds the status from the result of {@link #clusterWarnings}. */
	KvClusterStatus status(List<ClusterWarning> clusterWarnings) {
		return new Reports.KvClusterStatus(role(),
				((this.leader != null) ? this.leader : this.view.self()).getClusterId(),
				(this.leader != null) ? this.leader.getMemberId() : 0, this.members.stream().map(this::status).toList(),
				failuresTolerated(), isComplete(),
				clusterWarnings.stream().anyMatch((each) -> each.level() == Level.ERROR),
				clusterWarnings.stream().map(ClusterWarning::text).toList());
	}

	KvFormatStatus formats() {
		Map<Long, KvBuild> builds = new HashMap<>();
		for (Member member : this.members) {
			ReplicaState replica = this.view.running(member);
			Build build = (replica != null) ? Build.decode(replica.getBuild()) : null;
			if (build != null) {
				builds.put(member.getID(), StatusReader.report(build));
			}
		}
		return new KvFormatStatus((this.leader != null) ? this.leader.getFormatLevel() : 0,
				StatusReader.report(requireNonNull(Build.decode(this.view.self().getBuild()))), Map.copyOf(builds));
	}

	/**
	 * Describes two histories that have diverged; empty if there are none. The choice
	 * that loses least is listed first: the side without client writes, otherwise the
	 * side that is not serving or is older.
	 */
	private String conflict() {
		List<ReplicaState> holders = this.view.replicas()
			.stream()
			.filter((each) -> !each.getReleased() && !each.getDiscarding())
			.sorted(Comparator.comparing(ReplicaState::getCurrent)
				.thenComparing(ReplicaState::getLastWriteMillis)
				.thenComparing((each) -> each.getPlace().getName())
				.reversed())
			.toList();
		for (ReplicaState better : holders) {
			for (ReplicaState worse : holders) {
				if (ClusterView.history(better).divergesFrom(ClusterView.history(worse))) {
					String choices = (loses(worse, better) && !loses(better, worse))
							? choice(better, worse) + choice(worse, better)
							: choice(worse, better) + choice(better, worse);
					return "Two copies of the store have diverged. Nothing is lost while you wait, and what you give "
							+ "up is set aside. " + choices + "Restart all instances with one of the two";
				}
			}
		}
		return "";
	}

	private static boolean loses(ReplicaState discarded, ReplicaState kept) {
		return ClusterView.history(kept).lacksClientWritesOf(ClusterView.history(discarded));
	}

	private String choice(ReplicaState discarded, ReplicaState kept) {
		String branch = ClusterView.history(discarded).branch(ClusterView.history(kept));
		return "To give up the writes of %s %s, set %s. ".formatted(
				ClusterView
					.names(this.view.replicas().stream().filter((each) -> ClusterView.history(each).hasBranch(branch))),
				ClusterView.describe(discarded), StartAdmission.discardOption(branch));
	}

	/** Reports missing members, at INFO level if all of them are just joining. */
	private ClusterWarning missing() {
		List<Member> absent = this.members.stream()
			.filter((member) -> member.getIsLearner() || !this.view.isCurrent(member))
			.toList();
		List<Place> unfilled = this.view.unfilled();
		int tolerated = failuresTolerated();
		return new ClusterWarning(
				(unfilled.isEmpty() && absent.stream().allMatch(this::isJoining)) ? Level.INFO : Level.WARN,
				"The cluster can bear %s. Missing: %s".formatted(
						(tolerated == 0) ? "no further failure"
								: tolerated + " more failure" + ((tolerated > 1) ? "s" : ""),
						Stream
							.concat(absent.stream().map(this::describe), unfilled.stream().map(this::describeUnfilled))
							.collect(Collectors.joining(", "))));
	}

	private boolean isJoining(Member member) {
		return member.getIsLearner() && this.view.running(member) != null;
	}

	private MemberStatus status(Member member) {
		ReplicaState replica = this.view.running(member);
		return new Reports.MemberStatus(member.getID(), member.getName(), member.getPeerURLsList(),
				member.getClientURLsList(), member.getIsLearner(), this.view.isCurrent(member),
				(replica != null) ? replica.getAppliedIndex() : 0, this.view.revision(member));
	}

	private Role role() {
		ReplicaState self = this.view.self();
		Member own = MemberLists.find(self.getMembersList(), self.getMemberId());
		if (own != null && !own.getIsLearner() && self.getHasData()) {
			return Role.VOTER;
		}
		return (!self.getVacant() || (ClusterView.wantsToVote(self) && !this.view.isSpare(self.getPlace())))
				? Role.JOINING : Role.CLIENT;
	}

	private int failuresTolerated() {
		int current = (int) this.voters.stream().filter(this.view::isCurrent).count();
		return (this.leader != null) ? Math.max(0, current - (this.voters.size() / 2 + 1)) : -1;
	}

	private boolean isComplete() {
		return this.leader != null && this.view.unfilled().isEmpty() && this.voters.equals(this.members)
				&& this.voters.stream().allMatch(this.view::isCurrent);
	}

	/** Whether the leader has nothing to change. */
	boolean isSettled() {
		return isComplete() && this.members.stream().allMatch(this.view::isWanted)
				&& this.members.stream().noneMatch(this.view::isSpare) && !differ();
	}

	private boolean differ() {
		return this.view.replicas()
			.stream()
			.map(ReplicaState::getVotersCount)
			.filter((size) -> size > 0)
			.distinct()
			.count() > 1;
	}

	private List<String> withLeader() {
		List<String> warnings = new ArrayList<>();
		if (this.voters.stream().anyMatch((member) -> isGone(member.getPeerURLsList(), RESTART))) {
			warnings.add("A voting member has no address any more. If instances were removed, restore their number, "
					+ "lower 'kv.cluster.size' (etcd: --cluster-size), and remove them when that is rolled out");
		}
		warnings.add(blockedAddition());
		if (differ()) {
			warnings.add("The instances have different sizes of the cluster. It changes when all of them agree");
		}
		// A cluster of another size also has two voters while it changes its members.
		if (StatusReader.hasTwoVoters(this.members) && this.view.unfilled().isEmpty()
				&& this.members.stream().allMatch(this.view::isWanted)) {
			warnings.add(StatusReader.TWO_VOTERS);
		}
		for (ReplicaState replica : this.view.replicas()) {
			UnsupportedFormatException unsupported = this.view.unsupported(replica);
			if (unsupported != null) {
				warnings.add(replica.getPlace().getName() + " stays out of the cluster. " + unsupported.getMessage());
			}
		}
		return warnings;
	}

	/** Names the members that keep the leader from adding another one, if any do. */
	private String blockedAddition() {
		List<Member> silent = this.members.stream().filter((member) -> !responds(member.getPeerURLsList())).toList();
		if (MembershipPlanner.hasRoom(this.members.size(), this.members.size() - silent.size())
				|| this.view.unfilled().stream().noneMatch((place) -> responds(place.getPeerUrlsList()))) {
			return "";
		}
		return "No member can be added until more members respond. " + silent.stream()
			.map((member) -> "Start %s, or run 'etcdctl member remove %x' if it is gone for good"
				.formatted(name(member), member.getID()))
			.collect(Collectors.joining(". "));
	}

	private boolean responds(List<String> urls) {
		return this.view.pollFailure(urls) == null;
	}

	private String describeUnfilled(Place place) {
		return describe(place.getName(), place.getPeerUrlsList(), "waits to be added");
	}

	private String describe(Member member) {
		ReplicaState replica = this.view.running(member);
		return (member.getIsLearner() && replica != null)
				? replica.getPlace().getName() + " (joins as a new member, and votes when it has the data)"
				: describe(name(member), member.getPeerURLsList());
	}

	private String describe(String name, List<String> urls) {
		return describe(name, urls, "catching up");
	}

	/**
	 * Describes a replica. The {@code progress} text is used if the replica responds and
	 * has no unopened data.
	 */
	private String describe(String name, List<String> urls, String progress) {
		PollFailure pollFailure = this.view.pollFailure(urls);
		boolean kept = this.view.holders()
			.anyMatch((each) -> each.getPlace().getName().equals(name) && !each.getRunning() && !each.getReleased());
		String state = kept ? "has not opened its data" : progress;
		return "%s (%s)".formatted(name, (pollFailure != null) ? pollFailure.reason() : state);
	}

	private boolean isGone(List<String> urls, Duration atLeast) {
		PollFailure pollFailure = this.view.pollFailure(urls);
		return pollFailure != null && pollFailure.unknownHost() && pollFailure.duration().compareTo(atLeast) >= 0;
	}

	private List<String> withoutLeader() {
		List<Place> expected = this.view.self().getVotersList();
		String silent = expected.stream()
			.filter((place) -> this.view.pollFailure(place.getPeerUrlsList()) != null)
			.map((place) -> describe(place.getName(), place.getPeerUrlsList()))
			.collect(Collectors.joining(", "));
		if (expected.isEmpty() && this.view.replicas().size() == 1) {
			return List.of("No member of the cluster responds: " + this.view.silent()
				.keySet()
				.stream()
				.map((url) -> describe(url, List.of(url)))
				.collect(Collectors.joining(", ")));
		}
		if (this.view.hasMajority()) {
			return List.of("The cluster is electing a leader" + (silent.isEmpty() ? "" : ". Missing: " + silent));
		}
		List<String> warnings = new ArrayList<>();
		warnings.add("The cluster has no majority" + (silent.isEmpty() ? "" : ". Waiting for " + silent));
		if (expected.stream()
			.anyMatch((place) -> isGone(place.getPeerUrlsList(), Duration.ZERO)
					&& place.getPeerUrls(0).contains(".svc"))) {
			warnings.add("Other pods have no address. The StatefulSet needs 'podManagementPolicy: Parallel' instead of "
					+ "OrderedReady, since no pod is ready without a majority, and at least " + expected.size()
					+ " pods. Its Service needs 'publishNotReadyAddresses: true'");
		}
		warnings.add(newest());
		return warnings;
	}

	/**
	 * Names the replica with the newest data. Advises forcing a new cluster only if the
	 * other replicas have reported that their data is lost.
	 */
	private String newest() {
		ReplicaState newest = this.view.newest();
		if (this.view.silent().values().stream().anyMatch(PollFailure::isRefusal)) {
			return "Other instances are alive, but do not accept this one. "
					+ "Unless they are still starting, compare their secrets, certificates and tokens";
		}
		if (newest == null || !conflict().isEmpty()) {
			return "";
		}
		if (!newest.getRunning() && !newest.getVacant() && newest.getLastIndex() == 0) {
			// The replica is restoring a backup, and will be the only voter.
			return newest.getPlace().getName() + " is opening its data";
		}
		return ("Of the running instances, %1$s has the newest data (term %2$d, index %3$d). "
				+ (this.view.isMajorityLost()
						? "The majority has lost its data. Unless its volumes can return, set "
								+ "'kv.cluster.force-new-cluster=%1$s' (etcd: --force-new-cluster), and restart it"
						: "Start the others, with new volumes only if theirs are lost for good"))
			.formatted(newest.getPlace().getName(), newest.getLastTerm(), newest.getLastIndex());
	}

}
