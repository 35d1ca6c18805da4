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
 * A request that is to be logged. A proposal is also a node in the {@link ProposalQueue}.
 * As a completion, it records metrics and then passes the outcome on.
 */
public final class Proposal implements Completion {

	/**
	 * The approximate memory used by a request and its call, excluding keys and values.
	 */
	static final long OBJECT_BYTES = 1_024;

	private static final Logger logger = LoggerFactory.getLogger(Proposal.class);

	private final InternalRaftRequest request;

	private final Completion completion;

	private final int sizeBytes;

	private final ProposalMetrics metrics;

	private final long begin = Histogram.begin();

	/**
	 * The next node. In the queue, this is the next older proposal. In a batch, it is the
	 * next newer proposal.
	 */
	@Nullable Proposal next;

	/** The memory used by this proposal and all older proposals in the queue. */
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
		// Protobuf caches the size, and reuses it when the request is encoded.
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

	/** An exception from the caller's completion must not terminate the log thread. */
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

	/**
	 * Fails a request that is too large. As in etcd, the metrics still count the request
	 * as a success.
	 */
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
