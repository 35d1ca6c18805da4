package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.internal.transport.port.TestServices.WaitingCall;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Unary calls, with a service that responds on the thread of the test. */
@ExtendWith(PortLeakCheck.class)
class UnaryCallTests {

	private static final String LATER = "/test.Service/Later";

	private static final byte[] EMPTY = {};

	private final OpenPort server = new OpenPort(UnaryOperator.identity());

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void aSecondMessageInTheFrameOfTheRequestIsIgnored() throws IOException {
		byte[] two = Bytes.concat(RawHttp2.delimited(EMPTY), RawHttp2.delimited(EMPTY));
		try (RawHttp2 client = connect()) {
			client.call(1, "/test.Service/Echo").frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, two);
			assertThat(client.outcome(1).status()).isEqualTo("0 ");
		}
	}

	/** It may be in a queue of the server. The memory for requests is enough for one. */
	@Test
	void aLargeRequestIsCountedUntilItsServiceRespondsEvenIfItIsCancelled() throws Exception {
		byte[] request = DeleteRangeRequest.newBuilder()
			.setKey(ByteString.copyFrom(new byte[15_000]))
			.build()
			.toByteArray();
		try (OpenPort small = new OpenPort((options) -> options.maxBufferedBytes(40_000));
				RawHttp2 client = new RawHttp2(small.port.port())) {
			client.call(1, "/etcdserverpb.KV/DeleteRange").message(1, request, true);
			StreamObserver<DeleteRangeResponse> first = requireNonNull(small.deletes.poll(60, TimeUnit.SECONDS));
			client.frame(RawHttp2.RST_STREAM, 0, 1, (byte) 0, (byte) 0, (byte) 0, (byte) 8);
			client.call(3, "/etcdserverpb.KV/DeleteRange").message(3, request, true);
			client.ping(1).await(RawHttp2.PING);
			assertThat(small.deletes).isEmpty();
			first.onCompleted();
			requireNonNull(small.deletes.poll(30, TimeUnit.SECONDS)).onCompleted();
		}
	}

	@Test
	void aCallWithoutAResponseFails() throws Exception {
		try (RawHttp2 client = connect()) {
			client.call(1, LATER).message(1, EMPTY, true);
			waitingCall().responses().onCompleted();
			assertThat(client.outcome(1).status()).isEqualTo("13 Completed without a response");
		}
	}

	@Test
	void aCallWithTwoResponsesFails() throws Exception {
		try (RawHttp2 client = connect()) {
			client.call(1, LATER).message(1, EMPTY, true);
			WaitingCall call = waitingCall();
			call.responses().onNext(EMPTY);
			call.responses().onNext(EMPTY);
			call.responses().onCompleted();
			assertThat(client.outcome(1).status()).isEqualTo("2 unexpected error, see the log of the server");
		}
	}

	@Test
	@Tag("more-integration")
	void theContextHasTheDeadlineAndIsCancelledByIt() throws Exception {
		try (RawHttp2 client = connect()) {
			client.frames(
					RawHttp2.bytes(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1,
							RawHttp2.grpcHead(LATER, "grpc-timeout", "2S")),
					RawHttp2.bytes(RawHttp2.DATA, RawHttp2.END_STREAM, 1, RawHttp2.delimited(EMPTY)));
			Context context = waitingCall().context();
			assertThat(context.getDeadline()).isNotNull();
			assertThat(client.outcome(1).status()).isEqualTo("4 context deadline exceeded");
			assertThat(context.cancellationCause()).isInstanceOf(TimeoutException.class);
		}
	}

	private WaitingCall waitingCall() throws InterruptedException {
		return requireNonNull(this.server.services.waiting.poll(60, TimeUnit.SECONDS));
	}

	private RawHttp2 connect() throws IOException {
		return new RawHttp2(this.server.port.port());
	}

}
