package dev.kvserver.server;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** How interceptors and services learn that a call has ended. */
@Timeout(120)
@SuppressWarnings("FutureReturnValueIgnored") // the interceptor ends the calls
class InterceptedEndTests {

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private static final String WATCHERS = "\netcd_debugging_mvcc_watcher_total ";

	private final Recorder recorder = new Recorder();

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void watchThatAnInterceptorClosesHasNoWatchers(boolean gateway) throws Exception {
		try (AuthServer server = open()) {
			if (gateway) {
				HTTP.sendAsync(post(server, "/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}"),
						HttpResponse.BodyHandlers.discarding());
			}
			else {
				ClientCalls.futureUnaryCall(server.anonymous().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
						WatchRequest.newBuilder()
							.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
							.build());
			}
			await().until(() -> metrics(server).contains(WATCHERS + "1"));
			this.recorder.closeLast();
			await().until(() -> metrics(server).contains(WATCHERS + "0"));
		}
	}

	@Test
	void waitForALockEndsWhenAnInterceptorClosesIt() {
		try (AuthServer server = open()) {
			assertThat(LockGrpc.newBlockingStub(server.anonymous()).lock(lock(server)).getKey()).isNotEmpty();
			LockGrpc.newFutureStub(server.anonymous()).lock(lock(server));
			await().until(() -> contenders(server) == 2);
			this.recorder.closeLast();
			await().until(() -> contenders(server) == 1);
		}
	}

	@Test
	void callOfTheGatewayCompletes() throws Exception {
		try (AuthServer server = open()) {
			HTTP.send(post(server, "/v3/kv/put", "{\"key\":\"YQ==\"}"), HttpResponse.BodyHandlers.discarding());
			await()
				.untilAsserted(() -> assertThat(this.recorder.ends).containsExactlyInAnyOrder("complete", "context"));
		}
	}

	private AuthServer open() {
		return AuthServer.open(KvServerExtensions.builder().interceptors(List.of(this.recorder)).build());
	}

	private static LockRequest lock(AuthServer server) {
		long lease = LeaseGrpc.newBlockingStub(server.anonymous())
			.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build())
			.getID();
		return LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).setLease(lease).build();
	}

	private static long contenders(AuthServer server) {
		return KVGrpc.newBlockingStub(server.anonymous())
			.range(RangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("lock/"))
				.setRangeEnd(ByteString.copyFromUtf8("lock0"))
				.build())
			.getCount();
	}

	private static HttpRequest post(AuthServer server, String path, String body) {
		return request(server, path).POST(HttpRequest.BodyPublishers.ofString(body)).build();
	}

	private static String metrics(AuthServer server) throws Exception {
		return HTTP.send(request(server, "/metrics").build(), HttpResponse.BodyHandlers.ofString()).body();
	}

	private static HttpRequest.Builder request(AuthServer server, String path) {
		return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.server().port() + path));
	}

	private static final class Recorder implements KvServerInterceptor {

		private final List<ServerCall<?, ?>> waiting = new CopyOnWriteArrayList<>();

		private final List<String> ends = new CopyOnWriteArrayList<>();

		/** Ends the last call of Watch or Lock, as when a token expires. */
		void closeLast() {
			this.waiting.get(this.waiting.size() - 1).close(Status.UNAUTHENTICATED, new Metadata());
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			if (List.of("Watch", "Lock").contains(call.getMethodDescriptor().getBareMethodName())) {
				this.waiting.add(call);
			}
			Context.current().addListener((context) -> this.ends.add("context"), Runnable::run);
			return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

				@Override
				public void onComplete() {
					Recorder.this.ends.add("complete");
					super.onComplete();
				}

			};
		}

	}

}
