package dev.kvserver.client.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Reads during which users or roles change. The client has no token to renew, as when its
 * certificate names its user.
 */
class AuthChangeTests {

	private final AtomicInteger changes = new AtomicInteger();

	private final Server server = NettyServerBuilder
		.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
		.addService(new KVGrpc.KVImplBase() {

			@Override
			public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
				if (AuthChangeTests.this.changes.getAndDecrement() > 0) {
					observer.onError(EtcdError.AUTH_OLD_REVISION.status().asRuntimeException());
					return;
				}
				observer.onNext(RangeResponse.newBuilder().setCount(1).build());
				observer.onCompleted();
			}

		})
		.build();

	private final GrpcKvStore store;

	AuthChangeTests() throws IOException {
		this.store = GrpcKvStore.builder(List.of("localhost:" + this.server.start().getPort())).build();
	}

	@AfterEach
	void close() {
		this.store.close();
		this.server.shutdownNow();
	}

	@Test
	void aReadIsRepeated() {
		this.changes.set(2);
		assertThat(this.store.range(RangeRequest.getDefaultInstance()).join().getCount()).isOne();
	}

	@Test
	void theRepetitionsEnd() {
		this.changes.set(100);
		assertThatException().isThrownBy(() -> this.store.range(RangeRequest.getDefaultInstance()).join())
			.withMessageContaining(EtcdError.AUTH_OLD_REVISION.text());
	}

}
