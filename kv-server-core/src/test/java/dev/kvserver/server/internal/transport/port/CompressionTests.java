package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Which responses are compressed for a client that uses gzip. */
class CompressionTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("a");

	private final KvServer server = KvServer.open(KvServerOptions.builder().port(Loopback.PORT).build());

	@AfterEach
	void close() {
		this.server.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void onlySmallResponsesOfOtherCallsThanWatchesAreCompressed(boolean intercepted) throws IOException {
		this.server.listen(KvServerExtensions.builder()
			.interceptors(intercepted ? List.of(CompressionTests::pass) : List.of())
			.build());
		RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();

		put(60_000);
		assertThat(isCompressed("/etcdserverpb.KV/Range", get)).isTrue();
		put(70_000);
		assertThat(isCompressed("/etcdserverpb.KV/Range", get)).isFalse();
		assertThat(isCompressed("/etcdserverpb.Watch/Watch",
				WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build()))
			.isFalse();
	}

	private static <Q, A> ServerCall.Listener<Q> pass(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(call, headers);
	}

	private void put(int valueBytes) {
		this.server.store().put("a", ByteString.copyFrom(new byte[valueBytes]), Duration.ofMinutes(1));
	}

	private boolean isCompressed(String path, Message request) throws IOException {
		try (RawHttp2 client = new RawHttp2(this.server.port())) {
			client.call(1, path, "grpc-encoding", "gzip").message(1, request.toByteArray(), true);
			return client.await(RawHttp2.DATA).payload().byteAt(0) == 1;
		}
	}

}
