package dev.kvserver.raft.internal.member;

import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.membershippb.Attributes;
import dev.kvserver.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.kvserver.proto.membershippb.ClusterVersionSetRequest;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.KvServerOptions;
import org.slf4j.Logger;

/**
 * Proposes log entries about the members of a cluster. The first leader of a new cluster
 * adds the initial members and then the version of the cluster. Then each member adds its
 * name and client URLs. After a new cluster was forced, the other members are removed.
 * Entries that are not applied are proposed again.
 */
public final class MemberEntries implements Agent {

	private static final Logger logger = LimitedLogger.withoutLimits(MemberEntries.class);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final KvServerOptions options;

	private final Membership membership;

	private final Leadership leadership;

	private final Proposer proposer;

	private final Clock clock;

	private volatile List<String> clientUrls;

	/**
	 * The last proposals, which are not repeated before the retry time, since they may
	 * still be applied.
	 */
	private List<InternalRaftRequest> proposed = List.of();

	private long retryAtNanos;

	/**
	 * Creates the agent.
	 * @param options the options of this member
	 * @param membership the members
	 * @param leadership says whether this member leads
	 * @param proposer proposes the entries
	 */
	public MemberEntries(KvServerOptions options, Membership membership, Leadership leadership, Proposer proposer) {
		this.options = options;
		this.membership = membership;
		this.leadership = leadership;
		this.proposer = proposer;
		this.clock = options.clock();
		this.clientUrls = options.advertisedUrls();
	}

	/** Sets the client URLs of this member. Any thread. */
	public void advertise(List<String> urls) {
		this.clientUrls = List.copyOf(urls);
	}

	/** Throws an exception, which stops the engine, if this member was removed. */
	@Override
	public int doWork() {
		this.membership.requireMember();
		List<InternalRaftRequest> due = due();
		long nowNanos = this.clock.nanoTime();
		if (due.isEmpty() || (due.equals(this.proposed) && nowNanos - this.retryAtNanos < 0)) {
			return 0;
		}
		this.proposed = due;
		this.retryAtNanos = nowNanos + RETRY_NANOS;
		// The next iteration checks whether the entries were applied.
		Completion outcome = Completion.of((response) -> {
		}, (failure) -> logger.debug("An entry about the members was not applied and will be proposed again", failure));
		due.forEach((request) -> this.proposer.propose(request, outcome));
		return due.size();
	}

	@Override
	public long idleNanos() {
		return due().isEmpty() ? Long.MAX_VALUE : Math.max(1, this.retryAtNanos - this.clock.nanoTime());
	}

	private List<InternalRaftRequest> due() {
		if (!this.membership.isBootstrapped()) {
			return this.leadership.isLeading() ? bootstrapEntries() : List.of();
		}
		List<Long> abandoned = this.membership.abandoned();
		if (!abandoned.isEmpty()) {
			return this.leadership.isLeading() ? removals(abandoned) : List.of();
		}
		Member self = this.membership.member(this.membership.memberId());
		Attributes own = Attributes.newBuilder().setName(this.options.name()).addAllClientUrls(this.clientUrls).build();
		return (self == null || own.equals(attributes(self))) ? List.of()
				: List.of(InternalRaftRequest.newBuilder()
					.setClusterMemberAttrSet(
							ClusterMemberAttrSetRequest.newBuilder().setMemberID(self.getID()).setMemberAttributes(own))
					.build());
	}

	private static Attributes attributes(Member member) {
		return Attributes.newBuilder().setName(member.getName()).addAllClientUrls(member.getClientURLsList()).build();
	}

	private static List<InternalRaftRequest> removals(List<Long> ids) {
		return ids.stream()
			.map((id) -> InternalRaftRequest.newBuilder()
				.setMemberRemove(MemberRemoveRequest.newBuilder().setID(id))
				.build())
			.toList();
	}

	/** The version is proposed last, since it completes the new cluster. */
	private List<InternalRaftRequest> bootstrapEntries() {
		List<Member> missing = this.membership.missing();
		if (missing.isEmpty()) {
			String version = this.membership.version().now().toString();
			return List.of(InternalRaftRequest.newBuilder()
				.setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer(version))
				.build());
		}
		// Each member adds its name itself, which shows that it has run.
		return missing.stream()
			.map((member) -> InternalRaftRequest.newBuilder().setMemberAdd(member.toBuilder().clearName()).build())
			.toList();
	}

}
