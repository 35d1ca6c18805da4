package dev.kvserver.server.internal.replication.log;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request that is to be logged. It is also a node of the {@link ProposalQueue}, and the
 * completion that records metrics before it passes the outcome on.
 */
public final class Proposal implements Completion {

	/** The approximate memory of a request and its call, without keys and values. */
	static final long OBJECT_BYTES = 1_024;

	private static final Logger logger = LoggerFactory.getLogger(Proposal.class);

	private final InternalRaftRequest request;

	private final Completion completion;

	private final int sizeBytes;

	private final ProposalMetrics metrics;

	private final long begin = Histogram.begin();

	/**
	 * The next node: the previous proposal in the queue, or the following one of a batch.
	 */
	@Nullable Proposal next;

	/** The memory of the proposals in the queue up to and including this one. */
	long waitingBytes;

	/**
	 * Creates a proposal.
	 * @param request the request as it is logged
	 * @param completion receives the outcome
	 * @param metrics the metrics of proposals
	 */
	Proposal(InternalRaftRequest request, Completion completion, ProposalMetrics metrics) {
		this.request = request;
		this.completion = completion;
		this.metrics = metrics;
		// Protobuf caches the size, which encoding needs again.
		this.sizeBytes = request.getSerializedSize();
	}

	public InternalRaftRequest request() {
		return this.request;
	}

	public void pending() {
		this.metrics.pending().increment();
	}

	@Override
	public void done(Message response) {
		ended();
		try {
			this.completion.done(response);
		}
		catch (Throwable ex) {
			fail(ex);
		}
	}

	@Override
	public void failed(Throwable failure) {
		ended();
		fail(failure);
	}

	/** An exception of the caller must not end the log's thread. */
	private void fail(Throwable failure) {
		try {
			this.completion.failed(failure);
		}
		catch (Throwable ex) {
			logger.error("The completion of a request has failed", ex);
		}
	}

	@Override
	public ResponseMemory memory() {
		return this.completion.memory();
	}

	private void ended() {
		this.metrics.pending().add(-1);
		record(true);
	}

	/** Records the duration. As in etcd, any logged request counts as a success. */
	private void record(boolean success) {
		RequestKind kind = RequestKind.of(this.request);
		if (kind.isCounted()) {
			this.metrics.requests().of(kind.number(), success).end(this.begin);
		}
	}

	/** Fails a request that is too large, which etcd also counts as a success. */
	void tooLarge(Throwable failure) {
		record(true);
		fail(failure);
	}

	/** Fails a request that was not logged. */
	void refused(Throwable failure) {
		this.metrics.failed().increment();
		record(false);
		fail(failure);
	}

	int sizeBytes() {
		return this.sizeBytes;
	}

	public long memoryBytes() {
		return OBJECT_BYTES + this.sizeBytes;
	}

}
