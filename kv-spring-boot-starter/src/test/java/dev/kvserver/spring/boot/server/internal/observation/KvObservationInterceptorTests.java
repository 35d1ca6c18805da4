package dev.kvserver.spring.boot.server.internal.observation;

import java.util.stream.Stream;

import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;

import static org.assertj.core.api.Assertions.assertThat;

class KvObservationInterceptorTests {

	@Test
	void eachMethodForKeysAndLeasesIsLoggedOrKnownNotToBe() {
		assertThat(Stream.of(KVGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor())
			.flatMap((service) -> service.getMethods().stream())
			.filter((method) -> !KvObservationInterceptor.LOGGED.contains(method.getFullMethodName()))
			.map(MethodDescriptor::getBareMethodName)).as("the methods that KvObservationInterceptor.LOGGED lacks")
			.containsOnly("Range", "RangeStream", "LeaseKeepAlive", "LeaseTimeToLive", "LeaseLeases");
	}

}
