package dev.kvserver.spring.boot.internal.discovery;

import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** A service that returns a number, or always fails. */
final class NumberService extends KVGrpc.KVImplBase {

	private final int number;

	private final @Nullable Status failure;

	NumberService(int number, @Nullable Status failure) {
		this.number = number;
		this.failure = failure;
	}

	@Override
	public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
		if (this.failure != null) {
			observer.onError(this.failure.asRuntimeException());
			return;
		}
		observer.onNext(RangeResponse.newBuilder().setCount(this.number).build());
		observer.onCompleted();
	}

	/** Calls the service, and returns its number. */
	static long call(Channel channel) {
		return KVGrpc.newBlockingStub(channel)
			.withDeadlineAfter(30, TimeUnit.SECONDS)
			.range(RangeRequest.getDefaultInstance())
			.getCount();
	}

}
