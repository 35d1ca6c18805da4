package dev.kvserver.client.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.testing.Waiting;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Renewals of several leases over one stream.
 */
class GrpcKeepAlivesTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final Renewals service = new Renewals();

	private Server server;

	private ManagedChannel channel;

	@BeforeEach
	void start() throws IOException {
		this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
			.addService(this.service)
			.build()
			.start();
		this.channel = NettyChannelBuilder.forAddress("127.0.0.1", this.server.getPort()).usePlaintext().build();
	}

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.server.shutdownNow();
	}

	private GrpcKeepAlives renewals(Duration timeout, Duration responseTimeout) {
		return new GrpcKeepAlives(this.channel, timeout, responseTimeout, null);
	}

	@Test
	void leasesShareAStreamAndReceiveTheirOwnResponses() throws Exception {
		GrpcKeepAlives renewals = renewals(TIMEOUT, TIMEOUT);
		CompletableFuture<LeaseKeepAliveResponse> first = renewals.renew(1);
		CompletableFuture<LeaseKeepAliveResponse> second = renewals.renew(2);
		CompletableFuture<LeaseKeepAliveResponse> again = renewals.renew(1);
		StreamObserver<LeaseKeepAliveResponse> stream = this.service.next();
		stream.onNext(response(2, 20));
		stream.onNext(response(1, 10));
		assertThat(second.get(30, TimeUnit.SECONDS).getTTL()).isEqualTo(20);
		assertThat(first.get(30, TimeUnit.SECONDS).getTTL()).isEqualTo(10);
		assertThat(again).isNotDone();
		stream.onNext(response(1, 0));
		assertThat(again.get(30, TimeUnit.SECONDS).getTTL()).isZero();
		assertThat(this.service.streams).isEmpty();
	}

	@Test
	void streamIsReopenedAfterTheServerHasClosedIt() throws Exception {
		GrpcKeepAlives renewals = renewals(TIMEOUT, TIMEOUT);
		CompletableFuture<LeaseKeepAliveResponse> unanswered = renewals.renew(1);
		this.service.next().onError(Status.UNAVAILABLE.asRuntimeException());
		assertThat(unanswered).failsWithin(TIMEOUT)
			.withThrowableThat()
			.withCauseInstanceOf(KvUnavailableException.class);
		CompletableFuture<LeaseKeepAliveResponse> renewed = renewals.renew(1);
		this.service.next().onNext(response(1, 10));
		assertThat(renewed.get(30, TimeUnit.SECONDS).getTTL()).isEqualTo(10);
	}

	/** Otherwise, a late response could be assigned to a later request. */
	@Test
	@Tag("integration")
	void streamIsClosedAfterATimeout() throws Exception {
		assertThat(renewals(TIMEOUT, TIMEOUT).renew(2)).isNotDone();
		// The channel is connected now, which may take longer than the timeout below.
		this.service.next();
		GrpcKeepAlives renewals = renewals(Duration.ofSeconds(1), TIMEOUT);
		CompletableFuture<LeaseKeepAliveResponse> late = renewals.renew(1);
		StreamObserver<LeaseKeepAliveResponse> silent = this.service.next();
		assertThat(late).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(KvTimeoutException.class);
		assertThat(this.service.ended.poll(30, TimeUnit.SECONDS)).isSameAs(silent);
	}

	/** The server may have disappeared, or only be slow. */
	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void anotherStreamIsUsedIfThereIsNoResponse(boolean gone) throws Exception {
		GrpcKeepAlives renewals = renewals(TIMEOUT, Duration.ofMillis(50));
		CompletableFuture<LeaseKeepAliveResponse> renewed = renewals.renew(1);
		StreamObserver<LeaseKeepAliveResponse> silent = this.service.next();
		StreamObserver<LeaseKeepAliveResponse> other = this.service.next();
		(gone ? other : silent).onNext(response(1, 10));
		assertThat(renewed.get(30, TimeUnit.SECONDS).getTTL()).isEqualTo(10);
	}

	/** If the machine pauses, the renewal may be repeated, but only on another stream. */
	@Test
	@Tag("integration")
	void lateRenewalIsNotRepeatedOnAStreamThatResponds() throws Exception {
		GrpcKeepAlives renewals = renewals(TIMEOUT, Duration.ofMillis(500));
		CompletableFuture<LeaseKeepAliveResponse> late = renewals.renew(1);
		StreamObserver<LeaseKeepAliveResponse> stream = this.service.next();

		for (int i = 0; i < 20; i++) {
			stream.onNext(response(2, 10));
			Waiting.pause(Duration.ofMillis(50));
		}
		stream.onNext(response(1, 10));

		assertThat(late.get(30, TimeUnit.SECONDS).getTTL()).isEqualTo(10);
		assertThat(this.service.repetitions).hasValue(0);
	}

	private static LeaseKeepAliveResponse response(long id, long ttlSeconds) {
		return LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(ttlSeconds).build();
	}

	/** The test sends the responses. */
	private static final class Renewals extends LeaseGrpc.LeaseImplBase {

		private final BlockingQueue<StreamObserver<LeaseKeepAliveResponse>> streams = new LinkedBlockingQueue<>();

		private final BlockingQueue<StreamObserver<LeaseKeepAliveResponse>> ended = new LinkedBlockingQueue<>();

		/** The number of requests that were not the first one of their stream. */
		private final AtomicInteger repetitions = new AtomicInteger();

		StreamObserver<LeaseKeepAliveResponse> next() throws InterruptedException {
			return requireNonNull(this.streams.poll(30, TimeUnit.SECONDS));
		}

		@Override
		public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> responses) {
			return new StreamObserver<>() {

				private boolean requested;

				@Override
				public void onNext(LeaseKeepAliveRequest request) {
					// The test sends the response, which must not come before the
					// request.
					if (!this.requested) {
						this.requested = true;
						Renewals.this.streams.add(responses);
					}
					else {
						Renewals.this.repetitions.incrementAndGet();
					}
				}

				@Override
				public void onError(Throwable failure) {
					Renewals.this.ended.add(responses);
				}

				@Override
				public void onCompleted() {
					responses.onCompleted();
				}

			};
		}

	}

}
