package dev.kvserver.jdbc.internal.log;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpoint;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;

/**
 * The entries about the time of leases. A renewal is an entry too, so that it needs no
 * leader. It makes no revision.
 */
final class LeaseEntries {

	private LeaseEntries() {
	}

	static InternalRaftRequest renewal(long lease) {
		return InternalRaftRequest.newBuilder().setLeaseRenew(LeaseKeepAliveRequest.newBuilder().setID(lease)).build();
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
