package dev.kvserver.server.internal.replication.log;

import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.server.internal.store.lease.LeaseRevoker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Revokes expired leases through the log, with many leases per entry.
 */
public final class ProposingLeaseRevoker implements LeaseRevoker {

	private static final Logger logger = LoggerFactory.getLogger(ProposingLeaseRevoker.class);

	private final Proposer proposer;

	public ProposingLeaseRevoker(Proposer proposer) {
		this.proposer = proposer;
	}

	@Override
	public boolean revoke(long[] ids) {
		LeaseExpireRequest.Builder request = LeaseExpireRequest.newBuilder();
		for (long id : ids) {
			request.addIDs(id);
		}
		// Only an immediate rejection matters. If the proposal fails later, the caller
		// can tell because the leases still exist.
		AtomicBoolean failed = new AtomicBoolean();
		Completion outcome = Completion.of((response) -> {
		}, (failure) -> {
			failed.set(true);
			logger.debug("Failed to revoke expired leases. This is retried", failure);
		});
		this.proposer.propose(InternalRaftRequest.newBuilder().setLeaseExpire(request).build(), outcome);
		return !failed.get();
	}

}
