package dev.kvserver.jdbc.internal.log;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpoint;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;

/**
 * The log entries that affect when leases expire. A renewal is an entry too, so that it
 * needs no leader. It creates no revision.
 */
final class LeaseEntries {

	private LeaseEntries() {
	}

	static InternalRaftRequest renewal(long lease) {
		return InternalRaftRequest.newBuilder().setLeaseRenew(LeaseKeepAliveRequest.newBuilder().setID(lease)).build();
	}

	/**
	 * Returns a leader's decision without the leases that have more time left than the
	 * decision assumes.
	 */
	static InternalRaftRequest retain(InternalRaftRequest decision, RemainingTime check) {
		if (decision.hasLeaseExpire()) {
			List<Long> expired = decision.getLeaseExpire().getIDsList();
			return decision.toBuilder()
				.setLeaseExpire(LeaseExpireRequest.newBuilder()
					.addAllIDs(expired.stream().filter((lease) -> check.expiresWithin(lease, 0)).toList()))
				.build();
		}
		if (decision.hasLeaseCheckpoint()) {
			List<LeaseCheckpoint> times = decision.getLeaseCheckpoint().getCheckpointsList();
			return decision.toBuilder()
				.setLeaseCheckpoint(LeaseCheckpointRequest.newBuilder()
					.addAllCheckpoints(times.stream()
						.filter((time) -> check.expiresWithin(time.getID(), time.getRemainingTTL()))
						.toList()))
				.build();
		}
		return decision;
	}

	/** What is known of the time that leases have left. */
	interface RemainingTime {

		/** Whether a lease is certain to expire within the given number of seconds. */
		boolean expiresWithin(long lease, long seconds);

	}

}
