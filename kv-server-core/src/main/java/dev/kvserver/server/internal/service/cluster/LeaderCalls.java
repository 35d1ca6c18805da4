package dev.kvserver.server.internal.service.cluster;

import com.google.protobuf.Message;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.lease.LeaseTimes;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.store.lease.Lessor;

/**
 * Handles the calls of other members for which only the leader has the necessary state:
 * the remaining time of leases, and which members are connected.
 */
public final class LeaderCalls implements LeaderCallHandler {

	/** Knows the leader and the state of other members. */
	private final Consensus consensus;

	private final Lessor lessor;

	/** Checks changes of members. */
	private final MemberChecks members;

	/** Completes the calls about members. */
	private final LeaderCallHandler others;

	/** Measures the time of leases. */
	private final Clock clock;

	public LeaderCalls(Consensus consensus, Lessor lessor, MemberChecks members, LeaderCallHandler others,
			Clock clock) {
		this.consensus = consensus;
		this.lessor = lessor;
		this.members = members;
		this.others = others;
		this.clock = clock;
	}

	/**
	 * Confirms the leadership first, since this member may have been replaced without
	 * knowing it.
	 */
	@Override
	public void handle(LeaderCall call, Message request, Completion completion) {
		this.consensus.readIndex(RequestStep.afterBarrier(completion, () -> {
			if (!this.consensus.leadership().isLeading()) {
				throw EtcdError.LEADER_CHANGED.exception();
			}
			switch (call) {
				case RENEW -> renewLocally(((LeaseKeepAliveRequest) request).getID(), completion);
				case TIME_TO_LIVE -> completion.done(timeToLive((LeaseTimeToLiveRequest) request));
				case MAY_CHANGE_MEMBERS -> {
					this.members.check((InternalRaftRequest) request);
					this.others.handle(call, request, completion);
				}
				default -> this.others.handle(call, request, completion);
			}
		}));
	}

	private void renewLocally(long id, Completion completion) {
		LeaseTimes.renewLocally(this.lessor, id, this.clock.nanoTime(), (ttl, failure) -> {
			if (failure != null) {
				completion.failed(failure);
			}
			else {
				completion.done(LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(ttl).build());
			}
		});
	}

	private LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request) {
		return LeaseTimes.timeToLive(request.getID(), this.lessor.find(request.getID()), this.clock.nanoTime()).build();
	}

}
