package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.server.internal.transport.port.TestServices.WaitingCall;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Unary calls, with a service that responds on the thread of the test. */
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

	@Test
	void aRequestIsCountedUntilItsCallEnds() throws Exception {
		ByteString key = ByteString.copyFrom(new byte[60_000]);
		byte[] request = RawHttp2.delimited(DeleteRangeRequest.newBuilder().setKey(key).build().toByteArray());
		try (RawHttp2 client = connect()) {
			client.call(1, "/etcdserverpb.KV/DeleteRange");
			for (int from = 0; from < request.length; from += 16_000) {
				client.frame(RawHttp2.DATA, 0, 1,
						Arrays.copyOfRange(request, from, Math.min(request.length, from + 16_000)));
			}
			StreamObserver<DeleteRangeResponse> call = requireNonNull(this.server.deletes.poll(60, TimeUnit.SECONDS));
			client.ping(1).await(RawHttp2.PING);
			assertThat(this.server.memory.bytes()).isGreaterThan(40_000);
			call.onNext(DeleteRangeResponse.getDefaultInstance());
			call.onCompleted();
			assertThat(client.outcome(1).status()).isEqualTo("0 ");
			assertThat(this.server.memory.bytes()).isZero();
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
