package dev.kvserver.server.internal.engine.autopilot;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import org.jspecify.annotations.Nullable;

/**
 * What the replicas have responded in one round. All decisions of the autopilot are made
 * from one survey, so none of them needs a state that a new leader would lack.
 *
 * @param replicas those that have responded, first this one. Its state is the oldest
 * @param silent the URLs without a response
 * @param withSpares whether the spares were asked, too
 */
record Survey(List<ReplicaState> replicas, Map<String, Silence> silent, boolean withSpares) {

	ReplicaState self() {
		return this.replicas.get(0);
	}

	/** Returns the replicas that lead a cluster to which this one can belong. */
	Stream<ReplicaState> leaders() {
		return this.replicas.stream().filter((each) -> leads(each) && isRelated(each));
	}

	static boolean leads(ReplicaState replica) {
		return replica.getRunning() && replica.getLeaderId() == replica.getMemberId();
	}

	/**
	 * A replica with usable data never goes over to another cluster. One that joins has
	 * no ids until its member is open.
	 */
	boolean isRelated(ReplicaState other) {
		return self().getVacant() || !self().getHasData() || self().getClusterId() == 0
				|| other.getClusterId() == self().getClusterId();
	}

	/** Returns the leader of this member, or else the newest one. */
	@Nullable ReplicaState leader() {
		return leaders()
			.max(Comparator.comparing((ReplicaState each) -> each.getMemberId() == self().getLeaderId())
				.thenComparing(ReplicaState::getTerm))
			.orElse(null);
	}

	/**
	 * Whether this member belongs to a cluster that has to give way to another one with
	 * the same id. The old members of a forced cluster do, since it has removed them. So
	 * does a member that leads a cluster of its own with outdated data, or with none,
	 * while the leader of the real one still lists it.
	 */
	boolean isSuperseded() {
		ReplicaState self = self();
		long id = self.getMemberId();
		return self.getRunning() && leaders()
			.filter((other) -> other.getMemberId() != self.getLeaderId()
					&& !self.getRemovedIdsList().contains(other.getMemberId()))
			.anyMatch((other) -> (self.getLeaderId() == 0) ? !lists(other, id)
					: other.getRemovedIdsList().contains(id) || (leads(self) && lists(other, id)
							&& !lists(self, other.getMemberId())
							&& self.getRemovedIdsList().stream().noneMatch((removed) -> lists(other, removed))));
	}

	static boolean lists(ReplicaState replica, long memberId) {
		return replica.getMembersList().stream().anyMatch((member) -> member.getID() == memberId);
	}

	/** Returns the members according to the leader, or else to the newest replica. */
	List<Member> members() {
		ReplicaState leader = leader();
		return (leader != null) ? leader.getMembersList()
				: this.replicas.stream()
					.filter((each) -> each.getRunning() && isRelated(each))
					.max(Comparator.comparing(ReplicaState::getAppliedIndex))
					.map(ReplicaState::getMembersList)
					.orElse(List.of());
	}

	/** Returns the member that has the URLs of a place. */
	@Nullable Member memberAt(Place place) {
		return members().stream().filter((member) -> isAt(member, place)).findFirst().orElse(null);
	}

	static boolean isAt(Member member, Place place) {
		return !Collections.disjoint(member.getPeerURLsList(), place.getPeerUrlsList());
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
			.mapToLong(ReplicaState::getRevision)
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

	/** Whether the configuration of any replica says that it should not. */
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

	/** The URLs of a member can change before or after those in the configuration. */
	private static boolean contains(List<Place> places, Member member) {
		return places.stream().anyMatch((place) -> isAt(member, place) || place.getName().equals(member.getName()));
	}

	/** Whether the own configuration of a replica says that it should vote. */
	static boolean wantsToVote(ReplicaState replica) {
		return replica.getVotersList().stream().anyMatch((each) -> each.getName().equals(replica.getPlace().getName()));
	}

	/** Returns the places that should have a member and have none. */
	List<Place> unfilled() {
		List<Member> members = members();
		ReplicaState leader = leader();
		// The configuration of another application does not have the size.
		return ((self().getVotersCount() == 0 && leader != null) ? leader : self()).getVotersList()
			.stream()
			.filter((place) -> !isSpare(place) && members.stream().noneMatch((each) -> contains(List.of(place), each)))
			.toList();
	}

	/** Returns why there was no response at some URLs, {@code null} if there was one. */
	@Nullable Silence silence(List<String> urls) {
		return urls.stream().allMatch(this.silent::containsKey)
				? urls.stream().map(this.silent::get).filter(Objects::nonNull).findFirst().orElse(null) : null;
	}

	/**
	 * The lack of a response.
	 *
	 * @param reason the last failure
	 * @param unknownHost whether the name has no address, as that of a deleted pod
	 * @param duration for how long that has been so, or for how long it has had one
	 */
	record Silence(String reason, boolean unknownHost, Duration duration) {

	}

}
