package dev.kvserver.server.internal.service.kv;

import java.util.concurrent.Executor;

import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeStreamResponse;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Starts the RangeStream calls (etcd-contract section 2.4).
 */
public final class RangeStreams {

	private static final Status NO_SORT = Status.UNIMPLEMENTED
		.withDescription("RangeStream does not support custom sort orders");

	private static final Status NO_FILTERS = Status.UNIMPLEMENTED
		.withDescription("RangeStream does not support revision filters");

	private final MvccStore store;

	/** Makes reads linearizable. */
	private final ReadBarrier barrier;

	private final ResponseHeaders headers;

	/** Reads all chunks. */
	private final Executor readers;

	/** The maximum request size. The chunk size is derived from it. */
	private final int chunkBytes;

	/** The limit for the size of responses. */
	private final MemoryBudget memory;

	private final Authorizer authorizer;

	public RangeStreams(MvccStore store, ReadBarrier barrier, ResponseHeaders headers, Executor readers, int chunkBytes,
			MemoryBudget memory, Authorizer authorizer) {
		this.store = store;
		this.barrier = barrier;
		this.headers = headers;
		this.readers = readers;
		this.chunkBytes = chunkBytes;
		this.memory = memory;
		this.authorizer = authorizer;
	}

	public MvccStore store() {
		return this.store;
	}

	public ResponseHeaders headers() {
		return this.headers;
	}

	public Executor readers() {
		return this.readers;
	}

	public int chunkBytes() {
		return this.chunkBytes;
	}

	public MemoryBudget memory() {
		return this.memory;
	}

	public Authorizer authorizer() {
		return this.authorizer;
	}

	void start(RangeRequest request, ServerCallStreamObserver<RangeStreamResponse> observer) {
		try {
			this.barrier.requireOpen();
			RequestChecks.check(request);
		}
		catch (EtcdException ex) {
			observer.onError(Statuses.of(ex));
			return;
		}
		Status unsupported = unsupported(request);
		if (unsupported != null) {
			observer.onError(unsupported.asRuntimeException());
			return;
		}
		RangeStream stream = new RangeStream(this, request, observer);
		observer.setOnReadyHandler(stream::onReady);
		observer.setOnCancelHandler(stream::onCancel);
		observer.setOnCloseHandler(stream::onClose);
		// A client may know a revision from a member that is further ahead.
		if (request.getSerializable() && request.getRevision() <= this.store.view().revision()) {
			stream.ready();
		}
		else {
			this.barrier.await(stream);
		}
	}

	private static @Nullable Status unsupported(RangeRequest request) {
		boolean keyOrder = request.getSortOrder() == RangeRequest.SortOrder.ASCEND
				&& request.getSortTarget() == RangeRequest.SortTarget.KEY;
		if (request.getSortOrder() != RangeRequest.SortOrder.NONE && !keyOrder) {
			return NO_SORT;
		}
		boolean filtered = request.getMinModRevision() != 0 || request.getMaxModRevision() != 0
				|| request.getMinCreateRevision() != 0 || request.getMaxCreateRevision() != 0;
		return filtered ? NO_FILTERS : null;
	}

}
