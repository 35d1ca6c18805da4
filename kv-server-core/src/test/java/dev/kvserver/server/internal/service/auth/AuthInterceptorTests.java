package dev.kvserver.server.internal.service.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestHeader;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.service.rpc.LocalServer;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.auth.SimpleTokens;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

import static org.assertj.core.api.Assertions.assertThat;

/** How methods without a rule are handled. */
class AuthInterceptorTests {

	private static final MethodDescriptor<RangeRequest, RangeResponse> NEW_METHOD = KVGrpc.getRangeMethod()
		.toBuilder()
		.setFullMethodName("etcdserverpb.KV/New")
		.setSchemaDescriptor(null)
		.build();

	private final AuthStore auth = new AuthStore(new SimpleTokens(300, 1_000), false);

	private final WriteBatch batch = new MemoryStorage().newBatch();

	private final Authorizer authorizer = new Authorizer(this.auth);

	@BeforeEach
	void addRoot() {
		this.auth.addUser(AuthUserAddRequest.newBuilder().setName("root").setHashedPassword("aGFzaA==").build(),
				this.batch);
		this.auth.grantRole("root", "root", this.batch);
		this.auth.enable(this.batch);
		this.auth.publish();
	}

	@Test
	void aWriteOfTheApplicationIsPermittedIfAuthIsEnabledBeforeItIsApplied() {
		List<InternalRaftRequest> proposed = new ArrayList<>();
		new Authorizer(new AuthStore(new SimpleTokens(300, 1_000), false)).propose(
				(request, completion) -> proposed.add(request), Credentials.EMBEDDER, InternalRaftRequest.newBuilder(),
				new FutureCompletion<>(RangeResponse.class));
		RequestHeader header = proposed.get(0).getHeader();
		assertThat(this.auth.state().isAdmin(new AuthInfo(header.getUsername(), header.getAuthRevision()))).isTrue();
	}

	/** Not even root may call it. */
	@Test
	void aMethodWithoutARuleIsRejected() throws Exception {
		String token = this.auth.login("root", "abcdefghijklmnop", 7);
		assertThat(call(NEW_METHOD, "k", "token", token)).isEqualTo("etcdserver: permission denied");
		this.auth.disable(this.batch);
		this.auth.publish();
		assertThat(call(NEW_METHOD, "k")).isEmpty();
	}

	@Test
	void everyMethodHasARule() {
		List<ServiceDescriptor> services = List.of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(),
				LeaseGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
				MaintenanceGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
				ElectionGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor(),
				HealthGrpc.getServiceDescriptor());
		for (ServiceDescriptor service : services) {
			assertThat(service.getMethods()).isNotEmpty()
				.extracting((method) -> MethodRule.of(method.getFullMethodName()))
				.doesNotContain(MethodRule.NONE);
		}
		assertThat(MethodRule.of("/etcdserverpb.KV/Range")).isEqualTo(MethodRule.NONE);
	}

	private String call(MethodDescriptor<RangeRequest, RangeResponse> method, String key, String... headers)
			throws Exception {
		AuthInterceptor interceptor = new AuthInterceptor(this.auth, (call) -> null);
		BindableService service = () -> ServerInterceptors.intercept(service(method), interceptor);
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
