package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** The order in which the requests of a connection reach their services. */
@Timeout(300)
class RequestOrderTests {

	@Test
	void aPutDoesNotOvertakeAWatchWhoseStreamHasAQueuedResponse() throws IOException {
		ByteString key = ByteString.copyFromUtf8("k");
		byte[] watch = RawHttp2.delimited(ClientMemoryPortTests.create(key));
		byte[] put = RawHttp2.delimited(PutRequest.newBuilder().setKey(key).build().toByteArray());
		List<String> received = new CopyOnWriteArrayList<>();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(Loopback.PORT).build())) {
			server.listen(KvServerExtensions.builder().interceptors(List.of(new Recorder(received))).build());
			try (RawHttp2 client = new RawHttp2(server.port())) {
				client.call(1, "/etcdserverpb.Watch/Watch").call(3, "/etcdserverpb.KV/Put");
				byte[] create = RawHttp2.bytes(RawHttp2.DATA, 0, 1, watch);
				client.frames(create, create, RawHttp2.bytes(RawHttp2.DATA, RawHttp2.END_STREAM, 3, put));
				assertThat(client.outcome(3).status()).startsWith("0");
				assertThat(received).containsExactly("WatchRequest", "WatchRequest", "PutRequest");
			}
		}
	}

	/** Records requests. Another thread sends headers during the first one. */
	private record Recorder(List<String> received) implements KvServerInterceptor {

		@Override
		public boolean isNonBlocking() {
			return true;
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

				@Override
				public void onMessage(Q message) {
					if (received().isEmpty()) {
						CompletableFuture.runAsync(() -> call.sendHeaders(new Metadata())).join();
					}
					received().add(message.getClass().getSimpleName());
					super.onMessage(message);
				}

			};
		}

	}

}
