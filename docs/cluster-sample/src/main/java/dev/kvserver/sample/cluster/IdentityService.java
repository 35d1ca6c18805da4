package dev.kvserver.sample.cluster;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import dev.kvserver.spring.boot.leader.KvLeadership;
import io.grpc.stub.StreamObserver;
import org.springframework.grpc.server.service.GrpcService;

/** gRPC service that returns the name of this instance. */
@GrpcService
class IdentityService extends IdentityGrpc.IdentityImplBase {

	private final KvLeadership leadership;

	IdentityService(KvLeadership leadership) {
		this.leadership = leadership;
	}

	@Override
	public void get(Empty request, StreamObserver<StringValue> response) {
		response.onNext(StringValue.of(this.leadership.identity()));
		response.onCompleted();
	}

}
