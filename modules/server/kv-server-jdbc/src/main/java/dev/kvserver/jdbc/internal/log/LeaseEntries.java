package dev.kvserver.jdbc.internal.log;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpoint;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;

/**
 * The entries about the time of leases. A renewal is an entry too, so that it needs no
 * leader: the checkpoint that gives one lease its full time to live. It makes no
 * revision.
 */
final class LeaseEntries {

	private LeaseEntries() {
	}

	static InternalRaftRequest renewal(long lease) {
		return InternalRaftRequest.newBuilder()
			.setLeaseCheckpoint(
					LeaseCheckpointRequest.newBuilder().addCheckpoints(LeaseCheckpoint.newBuilder().setID(lease)))
			.build();
	}

	/** Whether a request that is no decision of the leader is a renewal. */
	static boolean isRenewal(InternalRaftRequest request) {
		return request.hasLeaseCheckpoint();
	}

	/** Returns the id of the lease in a renewal. */
	static long renewed(InternalRaftRequest renewal) {
		return renewal.getLeaseCheckpoint().getCheckpoints(0).getID();
	}

	/** Returns a decision without the leases about which it is wrong. */
	static InternalRaftRequest retain(InternalRaftRequest decision, RemainingTime check) {
		if (decision.hasLeaseExpire()) {
			List<Long> expired = decision.getLeaseExpire().getIDsList();
			return decision.toBuilder()
				.setLeaseExpire(LeaseExpireRequest.newBuilder()
					.addAllIDs(expired.stream().filter((lease) -> check.isAtMost(lease, 0)).toList()))
				.build();
		}
		if (decision.hasLeaseCheckpoint()) {
			List<LeaseCheckpoint> times = decision.getLeaseCheckpoint().getCheckpointsList();
			return decision.toBuilder()
				.setLeaseCheckpoint(LeaseCheckpointRequest.newBuilder()
					.addAllCheckpoints(times.stream()
						.filter((time) -> check.isAtMost(time.getID(), time.getRemainingTTL()))
						.toList()))
				.build();
		}
		return decision;
	}

	/** What is known of the time that leases have left. */
	interface RemainingTime {

		/** Whether a lease certainly has no more than so many seconds left. */
		boolean isAtMost(long lease, long seconds);

	}

}
