package dev.kvserver.server.internal.service.coordination;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.v3electionpb.LeaderResponse;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import io.grpc.stub.StreamObserver;

/**
 * Responds to a {@code Leader} call with the result of a range read. The call takes over
 * the memory that is reserved for that result.
 */
final class LeaderCompletion implements Completion {

	private final StreamObserver<LeaderResponse> observer;

	private final Completion call;

	/** Must be called in the gRPC context of the call. */
	LeaderCompletion(StreamObserver<LeaderResponse> observer) {
		this.observer = observer;
		this.call = new UnaryCompletion<>(observer);
	}

	@Override
	public void done(Message range) {
		this.call.done(leader((RangeResponse) range));
	}

	@Override
	public void done(Message range, ResponseMemory taken) {
		this.call.done(leader((RangeResponse) range), taken);
	}

	/**
	 * Builds the response. If this method throws, the read passes the exception to
	 * {@link #failed} and releases the reserved memory.
	 */
	private static LeaderResponse leader(RangeResponse found) {
		if (found.getKvsCount() == 0) {
			throw new CoordinationException("election: no leader");
		}
		return LeaderResponse.newBuilder().setHeader(found.getHeader()).setKv(found.getKvs(0)).build();
	}

	@Override
	public void failed(Throwable failure) {
		this.observer.onError(CoordinationStatuses.status(failure));
	}

	@Override
	public void onAbandoned(Runnable action) {
		this.call.onAbandoned(action);
	}

	@Override
	public boolean isAbandoned() {
		return this.call.isAbandoned();
	}

}
