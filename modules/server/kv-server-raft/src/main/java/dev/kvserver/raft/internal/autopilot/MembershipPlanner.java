package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.raft.internal.autopilot.ClusterView.PollFailure;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.shared.backup.EpochHistory;

import static java.util.Objects.requireNonNull;

/**
 * Chooses the next membership change on the leader. Replicas do not request changes. The
 * leader polls them at their URLs, so only a process with the address and the credentials
 * of a member can replace it.
 * <p>
 * During a rolling update, replicas disagree about the cluster size. A replica is only
 * added if no configuration lists it as a spare, and a running member is only removed if
 * none lists it as a voter. So the size changes once, when the last pod is updated.
 * <p>
 * A member is never replaced just because it is unreachable, since it may be restarting.
 */
final class MembershipPlanner {

	/** Longer than it takes for the DNS name of a restarted pod to resolve again. */
	static final Duration GONE = Duration.ofSeconds(30);

	private final ClusterView view;

	private final LongPredicate connected;

	/**
	 * Sorted by name in descending order, the order in which a StatefulSet deletes pods.
	 */
	private final List<Member> members;

	/**
	 * Creates the plan.
	 * @param view the leader's poll. The member list was read before the responses, so a
	 * replica that is vacant at a member's URL has really lost that member
	 * @param connected whether a process responds to the leader with a member's ID, at
	 * any address
	 */
	MembershipPlanner(ClusterView view, LongPredicate connected) {
		this.view = view;
		this.connected = connected;
		this.members = view.self()
			.getMembersList()
			.stream()
			.sorted(Comparator.comparing(Member::getName).reversed())
			.toList();
	}

	/**
	 * Returns a replica with writes that this cluster lacks, if those writes require a
	 * recovery. They do if the operator has discarded them, or if no recovery has
	 * advanced the cluster beyond their revisions yet.
	 */
	Optional<ReplicaState> lostWrites() {
		ReplicaState self = this.view.self();
		EpochHistory own = ClusterView.history(self);
		return this.view.others()
			.filter((each) -> !each.getRunning() && !each.getReleased() && !own.contains(ClusterView.history(each)))
			.filter((each) -> each.getDiscarding() ? own.divergesFrom(ClusterView.history(each))
					: ClusterView.knows(self, each.getMemberId()) && (ClusterView.history(each).id() == own.id()
							|| ClusterView.history(each).revision() >= own.revision()))
			.max(Comparator.comparing((each) -> ClusterView.history(each).revision()));
	}

	/** Returns the recovery for a replica of {@link #lostWrites()}. */
	static StartAdmission.Recovery recovery(ReplicaState replica) {
		EpochHistory lost = ClusterView.history(replica);
		return new StartAdmission.Recovery(replica.getDiscarding() ? List.of(lost) : List.of(), lost.revision(), true);
	}

	/** Returns the next step, if there is one that can be taken now. */
	Optional<Step> next() {
		Optional<Member> learner = this.members.stream().filter(Member::getIsLearner).findFirst();
		if (learner.isPresent()) {
			// A learner that has moved cannot catch up until its URLs are updated.
			return move(learner.get()).findFirst().or(() -> next(learner.get()));
		}
		return this.members.stream()
			.flatMap(this::move)
			.findFirst()
			.or(() -> add().filter((step) -> hasRoom()))
			.or(() -> remove(this::isLost, "which has lost its data"))
			.or(() -> remove(this::isScaledDown, "which is beyond the size of the cluster and does not run"))
			.or(() -> remove(this::isSurplus, "which is beyond the size of the cluster"));
	}

	/** No other membership change is made until the learner is promoted or removed. */
	private Optional<Step> next(Member learner) {
		if (isLost(learner) || isScaledDown(learner) || isSurplus(learner)) {
			return Optional.of(new Step(Action.REMOVE, learner, "which cannot become a voting member any more"));
		}
		if (this.view.isCurrent(learner) && MemberLists.hasRun(learner) && this.view.isWanted(learner)
				&& SpaceRule.hasSpace(requireNonNull(this.view.running(learner)))) {
			return Optional.of(new Step(Action.PROMOTE, learner, "which has caught up"));
		}
		boolean blocks = add().isPresent() || this.members.stream().anyMatch((each) -> isLost(each) || isSurplus(each));
		if (blocks && this.view.withSpares() && this.view.isSpare(learner) && !this.view.isWanted(learner)) {
			return Optional.of(new Step(Action.REMOVE, learner, "which is beyond the size of the cluster"));
		}
		return (blocks && isSilent(learner, (pollFailure) -> pollFailure.duration().compareTo(GONE) >= 0))
				? Optional.of(new Step(Action.REMOVE, learner, "which does not run and holds up others"))
				: Optional.empty();
	}

	/**
	 * Updates a member's peer URLs to the URLs at which it runs, unless a copy of the
	 * member is running, too. Two members cannot share a URL, so if members swap URLs,
	 * one of them first gets a placeholder URL.
	 */
	private Stream<Step> move(Member member) {
		List<Place> places = this.view.replicas()
			.stream()
			.filter((each) -> each.getRunning() && each.getMemberId() == member.getID() && this.view.isRelated(each))
			.map(ReplicaState::getPlace)
			.toList();
		List<String> configured = (places.size() == 1) ? places.get(0).getPeerUrlsList() : member.getPeerURLsList();
		boolean taken = this.members.stream()
			.anyMatch((other) -> !other.equals(member) && !Collections.disjoint(other.getPeerURLsList(), configured));
		List<String> urls = taken ? List.of("http://%x.invalid:2380".formatted(member.getID())) : configured;
		return Set.copyOf(urls).equals(Set.copyOf(member.getPeerURLsList())) ? Stream.empty()
				: Stream.of(new Step(Action.UPDATE, member.toBuilder().clearPeerURLs().addAllPeerURLs(urls).build(),
						taken ? "until another member has left " + configured
								: "as it is configured, from " + member.getPeerURLsList()));
	}

	private boolean hasRoom() {
		return hasRoom(this.members.size(), this.members.stream().filter(this::answers).count());
	}

	/**
	 * Whether a member can be added. As in etcd, a majority must remain even if the new
	 * member never starts.
	 */
	static boolean hasRoom(int members, long responding) {
		return members == 1 || responding > (members + 1) / 2;
	}

	private Optional<Step> add() {
		return this.view.replicas()
			.stream()
			.filter((each) -> this.view.withSpares() && isFree(each) && ClusterView.wantsToVote(each))
			.map(ReplicaState::getPlace)
			.filter((place) -> !this.view.isSpare(place)
					&& this.members.stream().noneMatch((member) -> ClusterView.isAt(member, place)))
			.min(Comparator.comparing((place) -> place.getName()))
			.map((place) -> new Step(Action.ADD,
					Member.newBuilder().setName(place.getName()).addAllPeerURLs(place.getPeerUrlsList()).build(),
					"as a learner"));
	}

	private Optional<Step> remove(Predicate<Member> due, String reason) {
		// The leader is removed last, since it must transfer its leadership.
		return this.members.stream()
			.filter(due)
			.min(Comparator.comparing((member) -> member.getID() == this.view.self().getMemberId()))
			.map((member) -> new Step(Action.REMOVE, member, reason));
	}

	/**
	 * Whether a member has lost its data. A member that has never run is normally not
	 * lost: it is waiting for the replica at its URL to join.
	 */
	private boolean isLost(Member member) {
		return !answers(member) && this.view.replicas()
			.stream()
			.anyMatch((each) -> isFree(each) && ClusterView.isAt(member, each.getPlace()) && (MemberLists.hasRun(member)
					|| each.getMemberId() == member.getID() || !ClusterView.wantsToVote(each)));
	}

	/**
	 * Whether a replica is available as a new member. A replica with data must first have
	 * released it, after checking that the cluster has its writes.
	 */
	private boolean isFree(ReplicaState replica) {
		return replica.getVacant() && (!replica.getHasData() || replica.getReleased())
				&& this.view.unsupported(replica) == null;
	}

	private boolean isScaledDown(Member member) {
		boolean wanted = this.view.isWanted(member);
		return this.view.withSpares() && this.view.isSpare(member) && isSilent(member, (pollFailure) -> wanted
				? pollFailure.unknownHost() && pollFailure.duration().compareTo(GONE) >= 0 : areOthersCurrent());
	}

	private boolean isSurplus(Member member) {
		return this.view.withSpares() && this.view.running(member) != null && !this.view.isWanted(member)
				&& areOthersCurrent();
	}

	/**
	 * Whether all remaining members are up to date. A member that is down may be the last
	 * pod of a rolling update, which is still configured with the old cluster size.
	 */
	private boolean areOthersCurrent() {
		List<Member> staying = this.members.stream().filter(this.view::isWanted).toList();
		return !staying.isEmpty() && this.view.unfilled().isEmpty() && staying.stream().allMatch(this.view::isCurrent);
	}

	private boolean isSilent(Member member, Predicate<PollFailure> how) {
		PollFailure pollFailure = this.view.pollFailure(member.getPeerURLsList());
		return pollFailure != null && !answers(member) && how.test(pollFailure);
	}

	private boolean answers(Member member) {
		return this.view.running(member) != null || this.connected.test(member.getID());
	}

	/** The kinds of changes. */
	enum Action {

		/** Adds a learner. */
		ADD,

		/** Lets a learner vote. */
		PROMOTE,

		/** Removes a member. */
		REMOVE,

		/** Changes the peer URLs of a member. */
		UPDATE,

		/** Disarms the NOSPACE alarm of a removed member. */
		DISARM

	}

	/**
	 * A change of members.
	 *
	 * @param action its kind
	 * @param member the member; without an id if it is added
	 * @param reason completes the sentence in the log
	 */
	record Step(Action action, Member member, String reason) {

	}

}
