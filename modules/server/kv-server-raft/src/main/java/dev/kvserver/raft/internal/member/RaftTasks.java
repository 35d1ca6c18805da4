package dev.kvserver.raft.internal.member;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.MayStartRequest;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.raft.internal.RaftConsensus;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.options.PeerOptions;

/** The work of a member of a Raft cluster, beyond that of a single server. */
public final class RaftTasks implements MemberTasks {

	/** The prefix of an outage message. */
	public static final String NO_MAJORITY = "No majority of the cluster is available: ";

	private final ConsensusParts parts;

	private final RaftConsensus consensus;

	private final PeerOptions peers;

	/** Removes compacted revisions between the batches of entries. */
	private final AgentRunner remover;

	private final Membership membership;

	private final Clock clock;

	private final HashComparison hashes;

	private final MemberEntries entries;

	RaftTasks(ConsensusParts parts, RaftConsensus consensus, PeerOptions peers, AgentRunner remover, Executor jobs) {
		ReplicatedState state = parts.state();
		this.parts = parts;
		this.consensus = consensus;
		this.peers = peers;
		this.remover = remover;
		this.membership = state.membership();
		this.clock = parts.options().clock();
		this.hashes = new HashComparison(state.store(), state.alarms(), consensus.proposer(), jobs);
		this.entries = new MemberEntries(parts.options(), this.membership, consensus.leadership(),
				consensus.proposer());
		this.membership.onChange(consensus::membersChanged);
	}

	@Override
	public void start() {
		this.remover.start();
		if (CorruptionCheck.isEnabled(this.peers)) {
			AgentRunner check = this.parts.scheduler()
				.blocking("kv-corrupt-check", new CorruptionCheck(this.peers, this.consensus,
						this.parts.state().store(), this.membership.memberId(), this.clock));
			this.consensus.leadership().onChange(check::wakeUp);
			check.start();
		}
	}

	@Override
	public void advertise(List<String> clientUrls) {
		this.entries.advertise(clientUrls);
	}

	@Override
	public List<Agent> agents() {
		return List.of(this.entries, new ClockCheck(this.consensus, this.clock));
	}

	@Override
	public void handle(LeaderCall call, Message request, Completion response) {
		switch (call) {
			case COMPARE_HASH -> this.hashes.compare((HashKVResponse) request, response);
			case MAY_CHANGE_MEMBERS -> {
				checkVotes((InternalRaftRequest) request);
				response.done(call.emptyResponse());
			}
			case AWAIT_VOTERS -> this.consensus.awaitVoters(response);
			case MAY_START -> {
				if (this.membership.hasRun(((MayStartRequest) request).getMemberId())) {
					throw EtcdError.MEMBER_EXIST.exception();
				}
				response.done(call.emptyResponse());
			}
			case TIME -> {
				Instant now = this.clock.now();
				response.done(Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build());
			}
			default -> throw new IllegalArgumentException("not a call about members: " + call);
		}
	}

	/**
	 * Rejects the removal of a voter if the remaining active voters are no majority. New
	 * members that are still receiving the log do not count.
	 */
	private void checkVotes(InternalRaftRequest change) {
		long removed = change.getMemberRemove().getID();
		Set<Long> votes = this.consensus.voters();
		if (!change.hasMemberRemove() || !this.peers.strictReconfigCheck() || !votes.contains(removed)) {
			return;
		}
		List<Long> left = MemberLists.voterIds(this.membership.members())
			.stream()
			.filter((id) -> id != removed)
			.toList();
		long voting = left.stream()
			.filter((id) -> votes.contains(id)
					&& (id == this.membership.memberId() || this.consensus.peer(id).active()))
			.count();
		if (2 * voting <= left.size()) {
			throw EtcdError.UNHEALTHY.exception();
		}
	}

	/** Names the members that are not connected, with the reasons. */
	@Override
	public String missingLeader() {
		String unconnected = String.join(", ", unconnected(this.membership.members()));
		boolean first = this.consensus.leadership().term() == 0;
		return "The cluster has no leader. " + (first ? newCluster() : "A majority of the members must be running")
				+ (unconnected.isEmpty() ? "" : ". Waiting for " + unconnected);
	}

	private String newCluster() {
		return this.peers.startWithMajority()
				? "A new cluster forms when a majority of its initial members is running. If it has formed without "
						+ "this member, its first start needs a leader: start the other members"
				: "A new cluster forms when all of its initial members are running";
	}

	/** Names the disconnected voters if too few voters remain to elect a leader. */
	@Override
	public String outage() {
		// An added member has no name until it has run, and does not enlarge the
		// majority.
		List<Member> voters = MemberLists.voters(this.membership.members())
			.stream()
			.filter(MemberLists::hasRun)
			.toList();
		List<String> missing = unconnected(voters);
		return (!missing.isEmpty() && 2 * missing.size() >= voters.size())
				? NO_MAJORITY + "waiting for " + String.join(", ", missing) : "";
	}

	private List<String> unconnected(Collection<Member> members) {
		return members.stream()
			.filter((member) -> member.getID() != this.membership.memberId())
			.filter((member) -> !this.consensus.failure(member.getID()).isEmpty())
			.map((member) -> describe(member, this.consensus.failure(member.getID())))
			.toList();
	}

	private static String describe(Member member, String failure) {
		String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
		return "%s at %s (%s)".formatted(name, String.join(", ", member.getPeerURLsList()), failure);
	}

}
