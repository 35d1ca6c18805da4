package dev.kvserver.server.internal.service.cluster;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.service.rpc.LocalServer;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import io.grpc.Metadata;
import io.grpc.ServerInterceptors;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Streams that require a leader when there is none. */
@Timeout(300)
class LeaderInterceptorTests {

	private final Leadership leadership = new Leadership(1, 1);

	private final LeaderInterceptor interceptor = new LeaderInterceptor(this.leadership,
			Membership.load(new MemoryStorage(), 1, List.of(), "3.7.0"), Clock.system(), 0);

	private final BlockingQueue<String> service = new LinkedBlockingQueue<>();

	private final BlockingQueue<String> client = new LinkedBlockingQueue<>();

	@Test
	void serviceIsNotifiedAfterTheCurrentMessage() throws Exception {
		this.leadership.follow(1, 2);
		try (LocalServer server = new LocalServer(() -> ServerInterceptors.intercept(new Leases(), this.interceptor))) {
			Metadata headers = new Metadata();
			headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
			LeaseGrpc.newStub(server.channel())
				.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
				.leaseKeepAlive(new Recorder<LeaseKeepAliveResponse>(this.client))
				.onNext(LeaseKeepAliveRequest.getDefaultInstance());
			assertThat(this.client.poll(60, TimeUnit.SECONDS)).isEqualTo("UNAVAILABLE: etcdserver: no leader");
			assertThat(this.service.poll(60, TimeUnit.SECONDS)).isEqualTo("message");
			assertThat(this.service.poll(60, TimeUnit.SECONDS)).startsWith("CANCELLED");
		}
	}

	/** Loses the leader while it handles a message. */
	private final class Leases extends LeaseGrpc.LeaseImplBase {

		@Override
		public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> responses) {
			return new Recorder<>(LeaderInterceptorTests.this.service) {

				@Override
				public void onNext(LeaseKeepAliveRequest request) {
					LeaderInterceptorTests.this.leadership.follow(1, Leadership.NO_LEADER);
					CompletableFuture.runAsync(LeaderInterceptorTests.this.interceptor::doWork).join();
					super.onNext(request);
				}

			};
		}

	}

	/** Records messages and the end of a call. */
	private static class Recorder<T> implements StreamObserver<T> {

		private final BlockingQueue<String> events;

		Recorder(BlockingQueue<String> events) {
			this.events = events;
		}

		@Override
		public void onNext(T message) {
			this.events.add("message");
		}

		@Override
		public void onError(Throwable failure) {
			this.events.add(String.valueOf(failure.getMessage()));
		}

		@Override
		public void onCompleted() {
			this.events.add("completed");
		}

	}

}
