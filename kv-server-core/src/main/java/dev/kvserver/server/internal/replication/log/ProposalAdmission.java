package dev.kvserver.server.internal.replication.log;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;
import org.jspecify.annotations.Nullable;

/** Rejects requests that must not be logged, with etcd's errors and counters. */
record ProposalAdmission(LogLimits limits, ProposalMetrics metrics) {

	/** Creates a proposal. If the request is rejected, fails it and returns null. */
	@Nullable Proposal admit(InternalRaftRequest request, Completion completion) {
		if (!NestingLimit.fits(request)) {
			completion.failed(EtcdError.NESTED_TOO_DEEP.exception());
			return null;
		}
		Proposal proposal = new Proposal(request, completion, this.metrics);
		// The limit only applies to clients, not to batches of expired leases.
		if (proposal.sizeBytes() > this.limits.requestBytesMax() && !request.hasLeaseExpire()) {
			proposal.tooLarge(EtcdError.REQUEST_TOO_LARGE.exception());
			return null;
		}
		return proposal;
	}

}
