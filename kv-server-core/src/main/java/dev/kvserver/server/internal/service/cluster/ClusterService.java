package dev.kvserver.server.internal.service.cluster;

import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberAddResponse;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteResponse;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveResponse;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.support.metrics.MemberMetrics;

/**
 * {@code etcdserverpb.Cluster} (etcd-contract section 2.11).
 */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {

	private final ResponseHeaders headers;

	private final Membership membership;

	private final Consensus consensus;

	private final ReadBarrier barrier;

	private final Authorizer authorizer;

	private final LargeResponses large;

	private volatile Supplier<List<String>> clientUrls = List::of;

	/**
	 * Creates the service.
	 * @param headers creates response headers
	 * @param membership the members
	 * @param consensus adds requests to the log and calls the leader
	 * @param barrier makes lists linearizable
	 * @param authorizer checks permissions
	 * @param large lets long lists wait for memory
	 */
	public ClusterService(ResponseHeaders headers, Membership membership, Consensus consensus, ReadBarrier barrier,
			Authorizer authorizer, LargeResponses large) {
		this.headers = headers;
		this.membership = membership;
		this.consensus = consensus;
		this.barrier = barrier;
		this.authorizer = authorizer;
		this.large = large;
	}

	/** Sets the client URLs of this member. Any thread. */
	public void advertise(Supplier<List<String>> urls) {
		this.clientUrls = urls;
	}

	@Override
	public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
		UnaryCompletion<MemberListResponse> completion = new UnaryCompletion<>(observer);
		Runnable list = () -> this.large.respond(completion,
				() -> MemberListResponse.newBuilder().setHeader(header()).addAllMembers(members()).build());
		if (request.getLinearizable()) {
			this.barrier.await(RequestStep.afterBarrier(completion, list));
		}
		else {
			list.run();
		}
	}

	/**
	 * As in etcd, the URLs are validated and sorted before the permission is checked.
	 */
	@Override
	public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
		UnaryCompletion<MemberAddResponse> completion = new UnaryCompletion<>(observer);
		RequestStep.now(completion, () -> {
			List<String> urls = EtcdUrl.ofMember(request.getPeerURLsList());
			this.authorizer.checkAdmin(this.authorizer.ofCall());
			add(urls, request.getIsLearner(), completion);
		});
	}

	private void add(List<String> urls, boolean learner, Completion completion) {
		Member added = Member.newBuilder()
			.setID(MemberIdentity.ofAddedMember(urls, InstantSource.system().instant().getEpochSecond()))
			.addAllPeerURLs(urls)
			.setIsLearner(learner)
			.build();
		change(InternalRaftRequest.newBuilder().setMemberAdd(added).build(),
				listing(completion,
						() -> MemberAddResponse.newBuilder()
							.setHeader(header())
							.setMember(added)
							.addAllMembers(members())
							.build()));
	}

	@Override
	public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
		change(InternalRaftRequest.newBuilder().setMemberRemove(request).build(),
				listing(new UnaryCompletion<>(observer),
						() -> MemberRemoveResponse.newBuilder().setHeader(header()).addAllMembers(members()).build()));
	}

	/**
	 * As in etcd, the URLs are stored as given. Unlike etcd, this method rejects invalid
	 * URLs: etcd does not validate them, and terminates if a learner's URLs are invalid.
	 */
	@Override
	public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> observer) {
		UnaryCompletion<MemberUpdateResponse> completion = new UnaryCompletion<>(observer);
		RequestStep.now(completion, () -> {
			if (this.membership.member(request.getID()) != null) {
				EtcdUrl.ofMember(request.getPeerURLsList());
			}
			this.consensus.proposer()
				.propose(InternalRaftRequest.newBuilder().setMemberUpdate(request).build(), listing(completion,
						() -> MemberUpdateResponse.newBuilder().setHeader(header()).addAllMembers(members()).build()));
		});
	}

	@Override
	public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> observer) {
		Completion completion = listing(new UnaryCompletion<>(observer),
				() -> MemberPromoteResponse.newBuilder().setHeader(header()).addAllMembers(members()).build());
		MemberMetrics metrics = this.membership.metrics();
		change(Membership.promotion(request.getID()), Completion.of((response) -> {
			metrics.promoted().increment();
			completion.done(response);
		}, (failure) -> {
			metrics.promotionRefused(reason(failure));
			completion.failed(failure);
		}));
	}

	/** Returns the metric's label value, which uses etcd's internal error messages. */
	private static String reason(Throwable failure) {
		if (failure == EtcdError.MEMBER_NOT_FOUND.exception()) {
			return "membership: ID not found";
		}
		if (failure == EtcdError.MEMBER_NOT_LEARNER.exception()) {
			return "membership: can only promote a learner member";
		}
		return String.valueOf(failure.getMessage());
	}

	/** Changes the members if the leader allows it. */
	private void change(InternalRaftRequest request, Completion completion) {
		this.consensus.callLeader(LeaderCall.MAY_CHANGE_MEMBERS, request,
				Completion.of((allowed) -> this.consensus.proposer().propose(request, whenInForce(request, completion)),
						(failure) -> completion.failed(error(request, failure))));
	}

	/**
	 * Delays the response until the leader has also updated Raft's set of voters. The
	 * change is already committed, so a failure is ignored: the next leader completes the
	 * update. A member that removes itself shuts down, and therefore cannot wait.
	 */
	private Completion whenInForce(InternalRaftRequest request, Completion completion) {
		if (request.hasMemberRemove() && request.getMemberRemove().getID() == this.membership.memberId()) {
			return completion;
		}
		return Completion.of(
				(response) -> this.consensus.callLeader(LeaderCall.AWAIT_VOTERS, Empty.getDefaultInstance(),
						Completion.of((done) -> completion.done(response), (failure) -> completion.done(response))),
				completion::failed);
	}

	/**
	 * As in etcd, only a promotion reports a missing leader. Other changes report an
	 * unhealthy cluster instead.
	 */
	private static Throwable error(InternalRaftRequest request, Throwable failure) {
		return (failure == EtcdError.NO_LEADER.exception() && !request.hasMemberPromote())
				? EtcdError.UNHEALTHY.exception() : failure;
	}

	/** Returns the completion of a change, whose response lists the members. */
	private Completion listing(Completion call, Supplier<Message> response) {
		return Completion.of((applied) -> this.large.respond(call, response), call::failed);
	}

	/** As in etcd, the headers of Cluster responses have no revision. */
	private ResponseHeader header() {
		return this.headers.current().toBuilder().clearRevision().build();
	}

	private List<Member> members() {
		return this.membership.members(this.clientUrls.get());
	}

}
