package dev.kvserver.server.internal.service.lease;

import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.lease.RenewalCallback;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The remaining time of leases. A standalone server tracks the time itself. A cluster
 * member asks the leader, which may be the member itself. Any thread; no method blocks.
 */
public final class LeaseTimes {

	private final Lessor lessor;

	/** The clock by which leases expire. */
	private final Clock clock;

	/** Calls the leader; {@code null} for a standalone server. */
	private final @Nullable Consensus cluster;

	public LeaseTimes(Lessor lessor, Clock clock, @Nullable Consensus consensus) {
		this.lessor = lessor;
		this.clock = clock;
		this.cluster = (consensus != null && !consensus.leadership().isStandalone()) ? consensus : null;
	}

	/**
	 * Renews a lease.
	 * @param id the lease ID
	 * @param callback receives the result, now or later
	 */
	public void renew(long id, RenewalCallback callback) {
		if (this.cluster == null) {
			renewLocally(this.lessor, id, nanoTime(), callback);
			return;
		}
		LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
		this.cluster.callLeader(LeaderCall.RENEW, request,
				Completion.of((response) -> callback.renewed(((LeaseKeepAliveResponse) response).getTTL(), null),
						(failure) -> callback.renewed(0, failure)));
	}

	/** Renews a lease on the leader. The callback receives the result, now or later. */
	public static void renewLocally(Lessor lessor, long id, long nowNanos, RenewalCallback callback) {
		long ttl = lessor.renew(id, nowNanos, callback);
		if (ttl != Lessor.LATER) {
			callback.renewed(ttl, null);
		}
	}

	/**
	 * Requests the remaining time of a lease from the leader.
	 * @param request the request
	 * @param completion receives a response without header and keys; its TTL is -1 if
	 * there is no such lease
	 * @return {@code false} on a standalone server, which has no leader to call
	 */
	public boolean requestTimeToLive(LeaseTimeToLiveRequest request, Completion completion) {
		if (this.cluster == null) {
			return false;
		}
		this.cluster.callLeader(LeaderCall.TIME_TO_LIVE, request, completion);
		return true;
	}

	/**
	 * Builds a response with a lease's remaining and granted TTL. The response has no
	 * header.
	 * @param lease the lease with the id, or {@code null} if there is none
	 */
	public static LeaseTimeToLiveResponse.Builder timeToLive(long id, @Nullable Lease lease, long nowNanos) {
		LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder().setID(id);
		if (lease == null) {
			return response.setTTL(-1);
		}
		return response.setTTL(TimeUnit.NANOSECONDS.toSeconds(lease.remainingNanos(nowNanos)))
			.setGrantedTTL(lease.ttlSeconds());
	}

	/**
	 * Runs {@code next} once this member knows about every lease that was granted on any
	 * member before this call. Only used in a cluster.
	 */
	void whenFresh(Completion completion, Runnable next) {
		requireNonNull(this.cluster).readIndex(RequestStep.afterBarrier(completion, next));
	}

	/** The current time of the clock. */
	public long nanoTime() {
		return this.clock.nanoTime();
	}

}
