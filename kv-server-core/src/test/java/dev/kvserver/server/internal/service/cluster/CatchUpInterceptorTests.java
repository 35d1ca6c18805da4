package dev.kvserver.server.internal.service.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.rpc.LocalServer;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.SimpleTokens;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.gateway.GatewayJobs;
import dev.kvserver.server.internal.transport.gateway.GatewayRoutes;
import dev.kvserver.server.internal.transport.gateway.TestRequests;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** How calls wait for a token that another member has issued. */
class CatchUpInterceptorTests {

	private static final long APPLIED = 100;

	private final AuthStore auth = new AuthStore(new SimpleTokens(300, 1_000), false);

	private final WriteBatch batch = new MemoryStorage().newBatch();

	private final Authorizer authorizer = new Authorizer(this.auth);

	private Consumer<ReadBarrier.Reader> readIndex = ReadBarrier.Reader::ready;

	@BeforeEach
	void addRoot() {
		this.auth.addUser(AuthUserAddRequest.newBuilder().setName("root").setHashedPassword("aGFzaA==").build(),
				this.batch);
		this.auth.grantRole("root", "root", this.batch);
		this.auth.enable(this.batch);
		this.auth.publish();
	}

	/**
	 * For example, one from another member, with a log entry that was not applied here
	 * yet.
	 */
	@Test
	void aCallWaitsUntilItsTokenIsApplied() throws Exception {
		this.readIndex = (reader) -> ForkJoinPool.commonPool().execute(() -> {
			this.auth.login("root", "abcdefghijklmnop", APPLIED + 1);
			reader.ready();
		});
		assertThat(read(this.auth, "x", "token", "abcdefghijklmnop." + (APPLIED + 1))).isEmpty();
		assertThat(read(this.auth, "x", "token", "ponmlkjihgfedcba." + (APPLIED + 1)))
			.isEqualTo("etcdserver: invalid auth token");
	}

	/** There, one event of the call causes the next one on the same thread. */
	@Test
	void aCallOfTheGatewayThatHasWaitedGetsAllItsEvents() {
		List<ReadBarrier.Reader> waiting = new ArrayList<>();
		AtomicBoolean closed = new AtomicBoolean();
		ServerServiceDefinition service = ServerServiceDefinition.builder("etcdserverpb.KV")
			.addMethod(KVGrpc.getRangeMethod(), ServerCalls.asyncUnaryCall((request, observer) -> {
				((ServerCallStreamObserver<RangeResponse>) observer).setOnCloseHandler(() -> closed.set(true));
				observer.onNext(RangeResponse.getDefaultInstance());
				observer.onCompleted();
			}))
			.build();
		CatchUpInterceptor tokens = new CatchUpInterceptor(
				new StartGate(new Leadership(1, 1), ReadBarrier.Reader::ready), this.auth,
				new ReadBarrier(waiting::add), () -> APPLIED);
		CompletionStage<KvHttpResponse> reply = new GatewayRoutes(GatewayRoutes.PREFIX,
				() -> List.of(ServerInterceptors.intercept(service, tokens)), 100,
				new GatewayJobs(Runnable::run, new MemoryBudget(100), 1 << 30, 1 << 20))
			.find("POST", "/v3/kv/range")
			.handler()
			.handle(TestRequests.post("/v3/kv/range",
					Map.of("authorization", List.of("abcdefghijklmnop." + (APPLIED + 1))), ByteString.EMPTY));
		assertThat(reply).isNotDone();
		waiting.get(0).ready();
		assertThat(reply).isCompletedWithValueMatching((each) -> each.status() == 200);
		assertThat(closed).isTrue();
	}

	/** For example, a member of the previous version has let a client disable it. */
	@Test
	void noCallPassesWhileDeclaredAuthIsDisabled() throws Exception {
		assertThat(read(new AuthStore(new SimpleTokens(300, 1_000), true), "k")).isEqualTo("etcdserver: no leader");
	}

	private String read(AuthStore store, String key, String... headers) throws Exception {
		MethodDescriptor<RangeRequest, RangeResponse> method = KVGrpc.getRangeMethod();
		AuthInterceptor interceptor = new AuthInterceptor(store, (call) -> null);
		StartGate gate = new StartGate(new Leadership(1, 1), ReadBarrier.Reader::ready);
		CatchUpInterceptor tokens = new CatchUpInterceptor(gate, store, new ReadBarrier(this.readIndex), () -> APPLIED);
		BindableService service = () -> ServerInterceptors.intercept(service(method), interceptor, tokens);
		Metadata metadata = new Metadata();
		for (int i = 0; i < headers.length; i += 2) {
			metadata.put(Metadata.Key.of(headers[i], Metadata.ASCII_STRING_MARSHALLER), headers[i + 1]);
		}
		try (LocalServer server = new LocalServer(service)) {
			Channel channel = ClientInterceptors.intercept(server.channel(),
					MetadataUtils.newAttachHeadersInterceptor(metadata));
			ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT,
					RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
			return "";
		}
		catch (StatusRuntimeException ex) {
			return Objects.toString(ex.getStatus().getDescription(), "");
		}
	}

	/** Only checks the permission. */
	private ServerServiceDefinition service(MethodDescriptor<RangeRequest, RangeResponse> method) {
		return ServerServiceDefinition.builder("etcdserverpb.KV")
			.addMethod(method, ServerCalls.asyncUnaryCall(this::answer))
			.build();
	}

	private void answer(RangeRequest request, StreamObserver<RangeResponse> observer) {
		try {
			this.authorizer.checkRead(this.authorizer.ofCall(), request);
		}
		catch (EtcdException ex) {
			observer.onError(Statuses.of(ex));
			return;
		}
		observer.onNext(RangeResponse.getDefaultInstance());
		observer.onCompleted();
	}

}
