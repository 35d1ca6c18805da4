package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.jspecify.annotations.Nullable;

/**
 * The states that the replicas have reported in one polling round. The autopilot bases
 * each decision on one round, so it needs no state that a new leader would lack.
 *
 * @param replicas the replicas that have responded. This replica comes first, and its
 * state was read before the others
 * @param silent the URLs without a response
 * @param withSpares whether the spares were asked, too
 */
record ClusterView(List<ReplicaState> replicas, Map<String, PollFailure> silent, boolean withSpares) {

	ReplicaState self() {
		return this.replicas.get(0);
	}

	Stream<ReplicaState> others() {
		return this.replicas.stream().skip(1);
	}

	static EpochHistory history(ReplicaState replica) {
		return new EpochHistory(replica.getHistory());
	}

	static Instant lastWrite(ReplicaState replica) {
		return Instant.ofEpochMilli(replica.getLastWriteMillis());
	}

	/** Describes a replica's data, so that the operator can choose which copy to keep. */
	static String describe(ReplicaState replica) {
		return history(replica).describe(lastWrite(replica), replica.getCurrent() ? "serving" : "not serving");
	}

	static String names(Stream<ReplicaState> replicas) {
		return replicas.map((each) -> each.getPlace().getName()).sorted().collect(Collectors.joining(", "));
	}

	/** Returns the replicas that lead a cluster to which this one can belong. */
	Stream<ReplicaState> leaders() {
		return this.replicas.stream().filter((each) -> leads(each) && isRelated(each));
	}

	static boolean leads(ReplicaState replica) {
		return replica.getRunning() && replica.getLeaderId() == replica.getMemberId();
	}

	/**
	 * A replica with usable data never switches to another cluster. A joining replica has
	 * no cluster ID until its member is open.
	 */
	boolean isRelated(ReplicaState other) {
		return self().getVacant() || !self().getHasData() || self().getClusterId() == 0
				|| other.getClusterId() == self().getClusterId();
	}

	/**
	 * Returns this member's leader. Without one, prefers a leader that has this member's
	 * writes, then the highest term.
	 */
	@Nullable ReplicaState leader() {
		return leaders()
			.max(Comparator.comparing((ReplicaState each) -> each.getMemberId() == self().getLeaderId())
				.thenComparing((each) -> history(each).contains(history(self())))
				.thenComparing(ReplicaState::getTerm))
			.orElse(null);
	}

	/**
	 * Returns why the build of a replica cannot follow the leader, {@code null} if it
	 * can.
	 */
	@Nullable UnsupportedFormatException unsupported(ReplicaState replica) {
		ReplicaState leader = leader();
		Build build = Build.decode(replica.getBuild());
		if (leader == null || build == null || build.supports(leader.getFormatLevel())) {
			return null;
		}
		Build leaderBuild = Build.decode(leader.getBuild());
		return new UnsupportedFormatException("The cluster", leader.getFormatLevel(),
				(leaderBuild != null) ? leaderBuild.version() : "", build);
	}

	/** Whether another replica has all writes that local clients may have seen. */
	boolean mayForwardTo(ReplicaState other) {
		return self().getReleased() || !other.hasHistory() || history(other).contains(history(self()))
				|| (self().getLeaderId() != 0 && self().getLeaderId() == other.getLeaderId());
	}

	/** Returns the replicas with data on which the cluster could continue. */
	Stream<ReplicaState> holders() {
		return this.replicas.stream().filter((each) -> each.getHasData() && !each.getDiscarding() && isRelated(each));
	}

	/** Returns the holder with the newest data, {@code null} if that is not known yet. */
	@Nullable ReplicaState newest() {
		// Each replica reads the end of its log in its first round without a leader.
		if (holders().anyMatch((each) -> !each.getLastRead())) {
			return null;
		}
		return holders()
			.max(Comparator.comparing((ReplicaState each) -> !each.getVacant())
				.thenComparing((each) -> -holders().filter((other) -> isAhead(other, each)).count())
				.thenComparing((each) -> each.getPlace().getName(), Comparator.reverseOrder()))
			.orElse(null);
	}

	/**
	 * Whether a replica has newer data than another. Compares the applied writes, or the
	 * logs if they may contain writes that are not applied yet.
	 */
	static boolean isAhead(ReplicaState replica, ReplicaState other) {
		if (!hasSameLog(replica, other) || history(replica).hasForkedFrom(history(other)) || lacksWrites(other, replica)
				|| lacksWrites(replica, other)) {
			return !history(other).contains(history(replica));
		}
		return hasLaterLog(replica, other);
	}

	/**
	 * Whether a replica lacks writes that the holder has. After a volume rollback, even a
	 * log with a later term can lack writes.
	 */
	private static boolean lacksWrites(ReplicaState replica, ReplicaState holder) {
		boolean allApplied = replica.getAppliedIndex() >= Math.min(replica.getLastIndex(), holder.getLastIndex());
		boolean tooShort = replica.getLastIndex() < Math.max(holder.getCommittedIndex(), holder.getAppliedIndex());
		return (allApplied || tooShort) && !history(replica).contains(history(holder));
	}

	/** Compares two logs as in an election. */
	private static boolean hasLaterLog(ReplicaState replica, ReplicaState other) {
		return (replica.getLastTerm() != other.getLastTerm()) ? replica.getLastTerm() > other.getLastTerm()
				: replica.getLastIndex() > other.getLastIndex();
	}

	/**
	 * Returns the voters that a replica knows, or the configured voters if it is not
	 * running.
	 */
	private List<Member> voters(ReplicaState replica) {
		return (replica.getMembersCount() > 0) ? MemberLists.voters(replica.getMembersList())
				: self().getVotersList().stream().map(ClusterView::asMember).toList();
	}

	/**
	 * Whether the replicas that respond can elect a leader for this replica's history.
	 */
	boolean hasMajority() {
		return holders().filter((each) -> !each.getVacant() && !history(each).divergesFrom(history(self())))
			.anyMatch((candidate) -> {
				List<Member> voters = voters(candidate);
				return voters.stream().anyMatch((voter) -> is(candidate, voter))
						&& 2 * voters.stream().filter((voter) -> votesFor(voter, candidate)).count() > voters.size();
			});
	}

	/**
	 * Returns why no leader can be elected; empty if an election is possible or a replica
	 * knows a leader.
	 */
	String missingMajority() {
		if (this.replicas.stream().anyMatch((each) -> each.getLeaderId() != 0 && isRelated(each)) || hasMajority()) {
			return "";
		}
		return this.silent.isEmpty() ? "too few instances have the data"
				: this.silent.entrySet()
					.stream()
					.map((each) -> "%s (%s)".formatted(each.getKey(), each.getValue().reason()))
					.collect(Collectors.joining(", ", "waiting for ", ""));
	}

	/**
	 * A member only counts as lost if its replica reports so, not if it is down.
	 */
	boolean isMajorityLost() {
		ReplicaState newest = newest();
		if (newest == null || others().anyMatch(ClusterView::leads)
				|| this.silent.values().stream().anyMatch(PollFailure::isRefusal)) {
			return false;
		}
		List<Member> voters = voters(newest);
		List<Member> responding = voters.stream()
			.filter((voter) -> this.replicas.stream().anyMatch((each) -> isAt(voter, each.getPlace())))
			.toList();
		long lost = responding.stream().filter((voter) -> !votesFor(voter, newest)).count();
		return !voters.isEmpty() && (2 * lost >= voters.size() || (responding.equals(voters) && !hasMajority()));
	}

	private boolean votesFor(Member voter, ReplicaState candidate) {
		return holders().filter((each) -> is(each, voter))
			.filter((each) -> !each.getVacant() && !history(each).hasForkedFrom(history(candidate)))
			.anyMatch((each) -> !each.getLastRead() || !candidate.getLastRead()
					|| (hasSameLog(each, candidate) && !hasLaterLog(each, candidate)));
	}

	/** Matches by member ID, or by peer URL for a configured voter, which has no ID. */
	private static boolean is(ReplicaState replica, Member voter) {
		return (voter.getID() != 0) ? replica.getMemberId() == voter.getID() : isAt(voter, replica.getPlace());
	}

	private static boolean hasSameLog(ReplicaState replica, ReplicaState other) {
		return replica.getLogId() == other.getLogId() || replica.getLogId() == 0 || other.getLogId() == 0;
	}

	/**
	 * Whether another cluster has replaced this member's cluster. A member is never
	 * superseded by a cluster that lacks its writes.
	 */
	boolean isSuperseded() {
		ReplicaState self = self();
		return self.getRunning()
				&& others().filter((other) -> leads(other) && other.getMemberId() != self.getLeaderId())
					.filter((other) -> history(other).contains(history(self)))
					.anyMatch((other) -> (self.getLeaderId() == 0) ? !canFollow(other) : givesWayTo(other));
	}

	/**
	 * Whether this member can follow a leader. After a volume rollback, this member's
	 * state can list that leader as removed.
	 */
	private boolean canFollow(ReplicaState leader) {
		return isRelated(leader) && lists(leader, self().getMemberId())
				&& !self().getRemovedIdsList().contains(leader.getMemberId());
	}

	/**
	 * Whether this member must yield to another leader. That applies if a forced cluster
	 * has removed this member, or if this member leads its own cluster with outdated data
	 * while the real leader still lists it.
	 */
	private boolean givesWayTo(ReplicaState leader) {
		ReplicaState self = self();
		List<Long> removed = self.getRemovedIdsList();
		return isRelated(leader) && !removed.contains(leader.getMemberId())
				&& (leader.getRemovedIdsList().contains(self.getMemberId())
						|| (leads(self) && lists(leader, self.getMemberId()) && !lists(self, leader.getMemberId())
								&& removed.stream().noneMatch((id) -> lists(leader, id))));
	}

	static boolean lists(ReplicaState replica, long memberId) {
		return replica.getMembersList().stream().anyMatch((member) -> member.getID() == memberId);
	}

	/** Whether a replica lists a member, or has removed it. */
	static boolean knows(ReplicaState replica, long memberId) {
		return lists(replica, memberId) || replica.getRemovedIdsList().contains(memberId);
	}

	/**
	 * Returns the members according to the leader, or according to the most up-to-date
	 * replica if there is no leader.
	 */
	List<Member> members() {
		ReplicaState leader = leader();
		return (leader != null) ? leader.getMembersList()
				: this.replicas.stream()
					.filter((each) -> each.getRunning() && isRelated(each))
					.max(Comparator.comparing(ReplicaState::getAppliedIndex))
					.map(ReplicaState::getMembersList)
					.orElse(List.of());
	}

	/** Returns the member that has the URLs or the name of a place. */
	@Nullable Member memberAt(Place place) {
		return members().stream().filter((member) -> isAt(member, place)).findFirst().orElse(null);
	}

	/**
	 * Matches by peer URL or by name, since a member's URLs and the configured URLs do
	 * not change at the same time.
	 */
	static boolean isAt(Member member, Place place) {
		return !Collections.disjoint(member.getPeerURLsList(), place.getPeerUrlsList())
				|| (MemberLists.hasRun(member) && place.getName().equals(member.getName()));
	}

	/** Returns the replica that runs a member. */
	@Nullable ReplicaState running(Member member) {
		return this.replicas.stream()
			.filter((each) -> each.getRunning() && each.getMemberId() == member.getID())
			.findFirst()
			.orElse(null);
	}

	/** Returns the revision of a member, whether it runs or not; 0 if it is not known. */
	long revision(Member member) {
		return this.replicas.stream()
			.filter((each) -> each.getMemberId() == member.getID())
			.mapToLong((each) -> history(each).revision())
			.max()
			.orElse(0);
	}

	boolean isCurrent(Member member) {
		ReplicaState replica = running(member);
		return replica != null && replica.getCurrent();
	}

	/** Whether the configuration of any replica says that a member should vote. */
	boolean isWanted(Member member) {
		return this.replicas.stream().anyMatch((each) -> contains(each.getVotersList(), member));
	}

	/** Whether the configuration of any replica lists a member as a spare. */
	boolean isSpare(Member member) {
		return this.replicas.stream().anyMatch((each) -> contains(each.getSparesList(), member));
	}

	boolean isSpare(Place place) {
		return isSpare(asMember(place));
	}

	/** Whether the configuration of this replica says that a place should vote. */
	boolean isVoter(Place place) {
		return contains(self().getVotersList(), asMember(place));
	}

	private static Member asMember(Place place) {
		return Member.newBuilder().setName(place.getName()).addAllPeerURLs(place.getPeerUrlsList()).build();
	}

	private static boolean contains(List<Place> places, Member member) {
		return places.stream().anyMatch((place) -> isAt(member, place));
	}

	/** Whether a replica's own configuration says that it should vote. */
	static boolean wantsToVote(ReplicaState replica) {
		return replica.getVotersList().stream().anyMatch((each) -> each.getName().equals(replica.getPlace().getName()));
	}

	/** Returns the places that should have a member and have none. */
	List<Place> unfilled() {
		List<Member> members = members();
		ReplicaState leader = leader();
		// A replica without configured voters uses the leader's list.
		return ((self().getVotersCount() == 0 && leader != null) ? leader : self()).getVotersList()
			.stream()
			.filter((place) -> !isSpare(place) && members.stream().noneMatch((each) -> isAt(each, place)))
			.toList();
	}

	/** Returns why none of the URLs responded; {@code null} if one did. */
	@Nullable PollFailure pollFailure(List<String> urls) {
		return urls.stream().allMatch(this.silent::containsKey)
				? urls.stream().map(this.silent::get).filter(Objects::nonNull).findFirst().orElse(null) : null;
	}

	/**
	 * Why and for how long a replica has not reported its state.
	 *
	 * @param reason the last failure
	 * @param cause its kind
	 * @param duration for how long the cause has been the same
	 */
	record PollFailure(String reason, Cause cause, Duration duration) {

		boolean unknownHost() {
			return this.cause == Cause.UNKNOWN_HOST;
		}

		boolean isRefusal() {
			return this.cause == Cause.REFUSAL;
		}

	}

	/** Why a replica has not reported its state. */
	enum Cause {

		/** The host name does not resolve, for example because the pod was deleted. */
		UNKNOWN_HOST,

		/** Nothing accepts a connection, or responds in time. */
		UNREACHABLE,

		/** A server responds, but has different credentials or options. */
		REFUSAL

	}

}
