package dev.kvserver.server;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.failure.NameInUseException;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Calls of clients in the same JVM by an in-process name. */
@Timeout(300)
class InProcessNameTests {

	private static final String NAME = InProcessNameTests.class.getName();

	private static final ByteString KEY = ByteString.copyFromUtf8("k");

	private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();

	private final KvServer server = KvServer.open(options(true));

	private final ManagedChannel channel = InProcessChannelBuilder.forName(NAME).build();

	private static KvServerOptions options(boolean network) {
		PortOptions.Builder port = PortOptions.builder()
			.addresses(network ? List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)) : List.of());
		return KvServerOptions.builder()
			.port(port.build())
			.inProcessName(NAME)
			.auth(AuthOptions.builder()
				.token("simple")
				.tokenTimeToLive(AuthOptions.DEFAULTS.tokenTimeToLive())
				.bcryptCost(4)
				.build())
			.build();
	}

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.server.close();
	}

	@Test
	void servicesAreThoseOfThePortWithItsInterceptors() {
		List<String> seen = new CopyOnWriteArrayList<>();
		KvServerInterceptor interceptor = new KvServerInterceptor() {

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				seen.add(String.valueOf(call.getMethodDescriptor().getBareMethodName()));
				return next.startCall(call, headers);
			}

		};
		ServerServiceDefinition added = ServerServiceDefinition.builder("example.Added").build();
		this.server
			.listen(KvServerExtensions.builder().services(List.of(added)).interceptors(List.of(interceptor)).build());
		KVGrpc.newBlockingStub(this.channel).put(PUT);
		assertThat(this.server.status().revision()).isEqualTo(2);
		assertThat(HealthGrpc.newBlockingStub(this.channel).check(HealthCheckRequest.getDefaultInstance()).getStatus())
			.isEqualTo(ServingStatus.SERVING);
		assertThat(seen).containsExactly("Put", "Check");
		assertThat(requireNonNull(ServerInternals.of(this.server).metric("grpc_server_started_total")).samples())
			.anySatisfy((sample) -> assertThat(sample.labels()).contains("Put", "etcdserverpb.KV"));
	}

	@Test
	void callersAreCheckedAsOnThePort() {
		this.server.listen();
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(this.channel);
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("root").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		Status refused = AuthServer.call(this.channel, KVGrpc.getPutMethod(), PUT);
		assertThat(refused.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
		assertThat(refused.getDescription()).isEqualTo("etcdserver: user name is empty");
		Metadata headers = new Metadata();
		headers.put(AuthServer.TOKEN,
				auth.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("root").build())
					.getToken());
		Channel known = ClientInterceptors.intercept(this.channel, MetadataUtils.newAttachHeadersInterceptor(headers));
		assertThat(AuthServer.call(known, KVGrpc.getPutMethod(), PUT).isOk()).isTrue();
	}

	@Test
	void unknownServicesAreAnsweredAsOnThePort() {
		this.server.listen();
		Status unknown = AuthServer.call(this.channel,
				KVGrpc.getPutMethod().toBuilder().setFullMethodName("example.None/Put").build(), PUT);
		assertThat(unknown.getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
		assertThat(unknown.getDescription()).isEqualTo("unknown service example.None");
	}

	@Test
	void drainEndsStreamsAndTheNameCanBeOpenedAgain() throws Exception {
		this.server.listen();
		BlockingClientCall<WatchRequest, WatchResponse> watch = WatchGrpc.newBlockingV2Stub(this.channel).watch();
		watch.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
		assertThat(requireNonNull(watch.read(60, TimeUnit.SECONDS)).getCreated()).isTrue();
		this.server.drain();
		assertThatExceptionOfType(StatusException.class).isThrownBy(watch::read)
			.withMessage("UNAVAILABLE: etcdserver: server stopped");
		assertThat(AuthServer.call(this.channel, KVGrpc.getPutMethod(), PUT).getCode())
			.isEqualTo(Status.Code.UNAVAILABLE);
		this.server.stopListening();
		this.server.listen();
		ManagedChannel next = InProcessChannelBuilder.forName(NAME).build();
		assertThat(AuthServer.call(next, KVGrpc.getPutMethod(), PUT).isOk()).isTrue();
		next.shutdownNow();
	}

	@Test
	void nameInUseIsRejected() {
		this.server.listen();
		try (KvServer other = KvServer.open(options(true))) {
			assertThatExceptionOfType(NameInUseException.class).isThrownBy(other::listen).withMessageContaining(NAME);
			assertThat(AuthServer.call(this.channel, KVGrpc.getPutMethod(), PUT).isOk()).isTrue();
			this.server.stopListening();
			other.listen();
			assertThat(other.port()).isPositive();
		}
	}

	@Test
	void noAddressIsNeededWithAName() {
		try (KvServer alone = KvServer.open(options(false))) {
			alone.listen();
			assertThat(alone.addresses()).isEmpty();
			assertThat(KVGrpc.newBlockingStub(this.channel)
				.range(RangeRequest.newBuilder().setKey(KEY).build())
				.getCount()).isZero();
		}
		PortOptions nowhere = PortOptions.builder().addresses(List.of()).build();
		assertThatIllegalArgumentException().isThrownBy(() -> KvServerOptions.builder().port(nowhere).build())
			.withMessageContaining("addresses");
	}

}
