package dev.kvserver.server.internal.service.rpc;

import java.util.function.LongSupplier;

import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * Creates headers for responses that do not come from an applied log entry. A header
 * contains the cluster ID, the member ID and the term. It also contains the current
 * revision, unless the response has its own revision.
 */
public final class ResponseHeaders {

	private final long clusterId;

	private final long memberId;

	/** Returns the store's current revision; any thread, never blocks. */
	private final LongSupplier revision;

	/** Returns the current term; any thread, never blocks. */
	private final LongSupplier raftTerm;

	/** Reused while revision and term do not change. */
	private volatile @Nullable ResponseHeader latest;

	private volatile @Nullable ResponseHeader latestPrototype;

	public ResponseHeaders(long clusterId, long memberId, LongSupplier revision, LongSupplier raftTerm) {
		this.clusterId = clusterId;
		this.memberId = memberId;
		this.revision = revision;
		this.raftTerm = raftTerm;
	}

	/** A header with the current revision. Any thread. */
	public ResponseHeader current() {
		long currentRevision = this.revision.getAsLong();
		long currentTerm = this.raftTerm.getAsLong();
		ResponseHeader header = this.latest;
		if (header == null || header.getRevision() != currentRevision || header.getRaftTerm() != currentTerm) {
			header = complete(ResponseHeader.newBuilder().setRevision(currentRevision)).setRaftTerm(currentTerm)
				.build();
			this.latest = header;
		}
		return header;
	}

	/** Returns a header without a revision. The caller adds the revision. Any thread. */
	public ResponseHeader withoutRevision() {
		ResponseHeader header = this.latestPrototype;
		if (header == null || header.getRaftTerm() != this.raftTerm.getAsLong()) {
			header = complete(ResponseHeader.newBuilder()).build();
			this.latestPrototype = header;
		}
		return header;
	}

	/**
	 * Sets cluster, member and term, and keeps the revision.
	 * @param header the header to complete
	 * @return the same builder
	 */
	public ResponseHeader.Builder complete(ResponseHeader.Builder header) {
		return header.setClusterId(this.clusterId).setMemberId(this.memberId).setRaftTerm(this.raftTerm.getAsLong());
	}

}
