package dev.kvserver.server.internal.transport.gateway;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3electionpb.LeaderResponse;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.http.AccountedBody;
import dev.kvserver.server.internal.transport.http.HttpHandler;
import dev.kvserver.testing.Waiting;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Failures of services, and an overloaded gateway. */
class GatewayCallTests {

	private static final Executor REJECTING = (task) -> {
		throw new RejectedExecutionException();
	};

	@Test
	void anExceptionIsReportedToTheClient() throws Exception {
		for (String path : List.of("/v3/kv/put", "/v3/lease/keepalive")) {
			KvHttpResponse reply = send(path, "{}", Runnable::run);
			assertThat(reply.status()).isEqualTo(500);
			assertThat(reply.body().toStringUtf8())
				.contains("{\"code\":2,\"message\":\"unexpected error, see the log of the server\"}");
		}
	}

	/** They are in a queue of the server, where nothing else counts them. */
	@Test
	void largeRequestsThatTheirClientsHaveLeftAreLimited() {
		Queue<StreamObserver<PutResponse>> waiting = new ConcurrentLinkedQueue<>();
		KVGrpc.KVImplBase slow = new KVGrpc.KVImplBase() {
			@Override
			public void put(PutRequest request, StreamObserver<PutResponse> observer) {
				waiting.add(observer);
			}
		};
		HttpHandler put = new GatewayRoutes(GatewayRoutes.PREFIX, () -> List.of(slow.bindService()), 1 << 20,
				new GatewayJobs(Runnable::run, new MemoryBudget(80_000), 1 << 30, 30_000))
			.find("POST", "/v3/kv/put")
			.handler();
		ReceivedRequest query = TestRequests.post("/v3/kv/put", Map.of("grpc-timeout", List.of("20m")),
				ByteString.copyFromUtf8("{\"key\":\"" + "A".repeat(20_000) + "\"}"));

		Waiting.await("a refusal")
			.until(() -> put.handle(query)
				.toCompletableFuture()
				.get()
				.body()
				.toStringUtf8()
				.contains("too many requests"));
		waiting.forEach(StreamObserver::onCompleted);
		assertThat(put.handle(query).toCompletableFuture().join().status()).isEqualTo(504);
	}

	/** No limit applies to the body of such a request, since its connection is gone. */
	@Test
	void aLargeRequestThatWaitsToBeParsedIsDroppedWhenItsClientDisconnects() {
		Queue<Runnable> jobs = new ConcurrentLinkedQueue<>();
		MemoryBudget memory = new MemoryBudget(1 << 30);
		HttpHandler put = new GatewayRoutes(GatewayRoutes.PREFIX, () -> List.of(new FailingKv().bindService()), 1 << 20,
				new GatewayJobs(jobs::add, memory, 1 << 30, 1 << 20))
			.find("POST", "/v3/kv/put")
			.handler();
		WeakReference<ByteString> body = sendAndDisconnect((GatewayMethod<?, ?>) put);
		assertThat(jobs).hasSize(1);

		Waiting.await("the collection of the body").until(() -> {
			System.gc();
			return body.refersTo(null);
		});
		jobs.forEach(Runnable::run);
		assertThat(memory.bytes()).isZero();
	}

	private static WeakReference<ByteString> sendAndDisconnect(GatewayMethod<?, ?> method) {
		ByteString body = ByteString.copyFromUtf8("{\"key\":\"" + "YWFh".repeat(20_000) + "\"}");
		ReceivedRequest query = TestRequests.post("/v3/kv/put", Map.of(), body);
		GatewayCall<?, ?> call = new GatewayUnary<>(method, query, ((AccountedBody) query.content()).account());
		CompletionStage<KvHttpResponse> reply = call.respond();
		call.disconnect();
		assertThat(reply).isDone();
		return new WeakReference<>(body);
	}

	/** Otherwise, a watch or an entry in the queue of a lock would remain. */
	@Test
	void aFailedCallIsCanceled() throws Exception {
		AtomicBoolean canceled = new AtomicBoolean();
		LeaseGrpc.LeaseImplBase lease = new LeaseGrpc.LeaseImplBase() {

			@Override
			public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
					StreamObserver<LeaseKeepAliveResponse> observer) {
				((ServerCallStreamObserver<?>) observer).setOnCancelHandler(() -> canceled.set(true));
				return new FailingObserver();
			}

		};
		KvHttpResponse reply = send(lease, "/v3/lease/keepalive", "{\"ID\":7}", Runnable::run);
		assertThat(reply.status()).isEqualTo(500);
		assertThat(canceled).isTrue();
	}

	/** The service would not notice that the client has disconnected. */
	@Test
	void aRequestIsNotDeliveredAfterItsCallWasCanceled() throws Exception {
		AtomicBoolean delivered = new AtomicBoolean();
		ElectionGrpc.ElectionImplBase election = new ElectionGrpc.ElectionImplBase() {

			@Override
			public void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
				delivered.set(true);
			}

		};
		ServerInterceptor disconnecting = new ServerInterceptor() {

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				((GatewayCall<Q, A>) call).disconnect();
				return next.startCall(call, headers);
			}

		};
		send(() -> ServerInterceptors.intercept(election, disconnecting), "/v3/election/observe", "{}", Runnable::run);
		assertThat(delivered).isFalse();
	}

	/** The service has closed the call with a successful status before. */
	@Test
	void aResponseThatCannotBeConvertedIsReported() throws Exception {
		LeaseGrpc.LeaseImplBase lease = new LeaseGrpc.LeaseImplBase() {

			@Override
			@SuppressWarnings({ "unchecked", "rawtypes" })
			public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
					StreamObserver<LeaseKeepAliveResponse> observer) {
				((StreamObserver) observer).onNext(Any.newBuilder().setTypeUrl("x/unknown").build());
				observer.onCompleted();
				return new FailingObserver();
			}

		};
		KvHttpResponse reply = send(lease, "/v3/lease/keepalive", "", Runnable::run);
		assertThat(reply.status()).isEqualTo(500);
		assertThat(reply.body().toStringUtf8()).contains("unexpected error, see the log of the server");
	}

	@Test
	void tooManyStreamsAndLargeRequestsAreRejected() throws Exception {
		String large = "{\"key\":\"" + "YWFh".repeat(20_000) + "\"}";
		for (KvHttpResponse reply : List.of(send("/v3/kv/put", large, REJECTING),
				send("/v3/lease/keepalive", "{}", REJECTING))) {
			assertThat(reply.body().toStringUtf8())
				.isEqualTo("{\"code\":2,\"message\":\"etcdserver: too many requests\"}");
		}
	}

	private static KvHttpResponse send(String path, String body, Executor jobs) throws Exception {
		return send(new FailingLease(), path, body, jobs);
	}

	private static KvHttpResponse send(BindableService lease, String path, String body, Executor jobs)
			throws Exception {
		GatewayRoutes routes = new GatewayRoutes(GatewayRoutes.PREFIX,
				() -> List.of(new FailingKv().bindService(), lease.bindService()), 1 << 20,
				new GatewayJobs(jobs, new MemoryBudget(1 << 30), 1 << 30, 1 << 20));
		return routes.find("POST", path)
			.handler()
			.handle(TestRequests.post(path, Map.of(), ByteString.copyFromUtf8(body)))
			.toCompletableFuture()
			.get(60, TimeUnit.SECONDS);
	}

	private static final class FailingKv extends KVGrpc.KVImplBase {

		@Override
		public void put(PutRequest request, StreamObserver<PutResponse> observer) {
			throw new IllegalStateException("on purpose");
		}

	}

	private static final class FailingObserver implements StreamObserver<LeaseKeepAliveRequest> {

		@Override
		public void onNext(LeaseKeepAliveRequest request) {
			throw new IllegalStateException("on purpose");
		}

		@Override
		public void onError(Throwable failure) {
			// The handler of the call is called, too.
		}

		@Override
		public void onCompleted() {
			// The request fails before.
		}

	}

	private static final class FailingLease extends LeaseGrpc.LeaseImplBase {

		@Override
		public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> observer) {
			throw new IllegalStateException("on purpose");
		}

	}

}
