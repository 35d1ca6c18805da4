package dev.kvserver.server.internal.replication.log;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;
import dev.kvserver.server.internal.support.proto.NestingLimit;
import dev.kvserver.server.internal.support.proto.UnknownFields;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests are logged. Removes unknown fields, and rejects requests with
 * the same errors and metrics as etcd.
 */
public final class ProposalAdmission {

	private final LogLimits limits;

	private final ProposalMetrics metrics;

	public ProposalAdmission(LogLimits limits, ProposalMetrics metrics) {
		this.limits = limits;
		this.metrics = metrics;
	}

	/**
	 * Creates a proposal. If the request is rejected, this method fails the completion
	 * and returns null.
	 */
	public @Nullable Proposal admit(InternalRaftRequest request, Completion completion) {
		if (request.hasTxn() && !NestingLimit.fits(request.getTxn())) {
			completion.failed(EtcdError.NESTED_TOO_DEEP.exception());
			return null;
		}
		if (!this.limits.format().test(request)) {
			completion.failed(EtcdError.UNKNOWN_METHOD
				.exception("kvserver: the request needs a higher format level than the active one"));
			return null;
		}
		Proposal proposal;
		try {
			proposal = new Proposal(UnknownFields.withoutInEntry(request), completion, this.metrics);
		}
		catch (EtcdException ex) {
			completion.failed(ex);
			return null;
		}
		// The limit only applies to clients, not to batches of expired leases. As in
		// etcd, unknown fields count toward the size.
		if (request.getSerializedSize() > this.limits.maxRequestBytes() && !request.hasLeaseExpire()) {
			proposal.tooLarge(EtcdError.REQUEST_TOO_LARGE.exception());
			return null;
		}
		return proposal;
	}

}
