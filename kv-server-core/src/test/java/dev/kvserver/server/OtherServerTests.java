package dev.kvserver.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.Waiting;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import io.netty.util.concurrent.FastThreadLocalThread;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The limits and the users of the client port on a server of grpc-java. */
@Timeout(120)
@Tag("integration")
class OtherServerTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("k");

	private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(KEY).build();

	private final Deque<Runnable> closers = new ArrayDeque<>();

	private final List<ServerInterceptor> interceptors = new ArrayList<>();

	private final List<Thread> rangeSenders = new CopyOnWriteArrayList<>();

	@AfterEach
	void close() {
		this.closers.forEach(Runnable::run);
	}

	@Test
	void requestAboveTheLimitOfThePortIsRefused() throws Exception {
		RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[3 << 20])).build();
		assertThat(range(withLargeValue(), request).getDescription())
			.isEqualTo("grpc: received message larger than max (3145733 vs. 2097152)");
	}

	/** The server has the memory of an application with a heap of 256 MB. */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void largeRequestsAndResponsesWaitForMemory(boolean intercepted, @TempDir Path directory) throws Exception {
		if (intercepted) {
			this.interceptors.add(OtherServerTests::pass);
		}
		int port = serve(KvServerOptions.builder().memoryBytes(128 << 20).dataDirectory(directory),
				InsecureServerCredentials.create());
		List<KVGrpc.KVFutureStub> clients = Stream
			.generate(() -> KVGrpc.newFutureStub(connect(port, InsecureChannelCredentials.create())))
			.limit(64)
			.toList();
		PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[1_500_000])).build();
		TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();

		assertThat(Futures.allAsList(clients.stream().map((client) -> client.txn(txn)).toList()).get())
			.allMatch(TxnResponse::getSucceeded);
		for (var read : clients.stream()
			.map((client) -> Futures.transform(client.range(RANGE), (response) -> response.getKvs(0).getValue().size(),
					Runnable::run))
			.toList()) {
			assertThat(read.get()).isEqualTo(1_500_000);
		}
		assertThat(this.rangeSenders).hasSameSizeAs(clients).noneMatch(FastThreadLocalThread.class::isInstance);
		for (var stream : clients.stream()
			.map((client) -> TestCall.open(client.getChannel(), KVGrpc.getRangeStreamMethod(), RANGE))
			.toList()) {
			assertThat(stream.next().getRangeResponse().getKvsCount()).isOne();
		}
	}

	@Test
	void writesThatNeverArriveDoNotStopOthers() throws Exception {
		Channel channel = withLargeValue();
		for (int i = 0; i < 200; i++) {
			var unused = new TestCall<>(channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT));
		}

		assertThat(AuthServer.call(channel, KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(KEY).build()).isOk())
			.isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void unreadResponsesAreLimited(boolean watches) throws Exception {
		Channel channel = withLargeValue();
		List<TestCall<?, ?>> stalled = new ArrayList<>();
		// A call is refused instead of stalling if the probe has the last memory.
		Waiting.await("a refusal").until(() -> {
			stalled.add(watches ? stall(channel, WatchGrpc.getWatchMethod(), watch())
					: stall(channel, KVGrpc.getRangeMethod(), RANGE));
			return range(channel, RANGE).getCode() == Status.Code.UNAVAILABLE;
		});
		assertThat(range(channel, RANGE.toBuilder().setKeysOnly(true).build()).isOk()).isTrue();
		assertThat(KVGrpc.newBlockingStub(channel).rangeStream(RANGE)).toIterable().hasSize(1);
		assertThat(MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance())).toIterable()
			.hasSizeGreaterThan(32);
		var other = TestCall.open(channel, WatchGrpc.getWatchMethod(),
				WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
		assertThat(other.next().getCreated()).isTrue();
		KVGrpc.newBlockingStub(channel)
			.put(PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[10_000])).build());
		assertThat(other.next().getEventsCount()).as("a small event").isOne();
		putLargeValue(channel);
		stalled.forEach(TestCall::cancel);
		Waiting.await("free memory").until(() -> range(channel, RANGE).isOk());
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void watchersFallBehindWhileMemoryIsShort(boolean intercepted) throws Exception {
		if (intercepted) {
			this.interceptors.add(OtherServerTests::pass);
		}
		Channel channel = withLargeValue();
		var watches = Stream.generate(() -> TestCall.open(channel, WatchGrpc.getWatchMethod(), watch()))
			.limit(30)
			.toList();
		for (var watch : watches) {
			assertThat(watch.next().getCreated()).isTrue();
			assertThat(watch.next().getEvents(0).getKv().getVersion()).isOne();
		}
		putLargeValue(channel);
		for (var watch : watches) {
			assertThat(watch.next().getEvents(0).getKv().getVersion()).isEqualTo(2);
		}
	}

	private static <Q, A> ServerCall.Listener<Q> pass(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(call, headers);
	}

	@Test
	void responsesThatWereReadTakeNoMemory() throws Exception {
		Channel channel = withLargeValue();
		for (int i = 0; i < 10; i++) {
			assertThat(range(channel, RANGE).isOk()).isTrue();
			var watch = TestCall.open(channel, WatchGrpc.getWatchMethod(), watch());
			assertThat(watch.next().getCreated()).isTrue();
			assertThat(watch.next().getEventsCount()).isOne();
		}
	}

	@Test
	void certificateOnlyNamesAUserIfTheClientPortAcceptsIt() throws Exception {
		Certificates ca = new Certificates();
		TlsMaterial material = TlsMaterial.of(certificate("localhost", ca).toKeyManagerFactory(),
				ca.authority().toTrustManagerFactory());
		TlsOptions tls = TlsOptions.builder(() -> material)
			.clientAuth(ClientAuthentication.REQUIRE)
			.allowedCommonNames(List.of("root", "alice"))
			.build();
		AuthOptions auth = AuthOptions.builder().bcryptCost(4).declaration(AuthDeclaration.ENABLED).build();
		int port = serve(KvServerOptions.builder().port(PortOptions.builder().tls(tls).build()).auth(auth),
				TlsServerCredentials.newBuilder()
					.keyManager(material.keys().getKeyManagers())
					.trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers())
					.clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
					.build());
		List<Status.Code> codes = new ArrayList<>();
		for (X509Bundle client : List.of(certificate("root", ca), certificate("alice", ca), certificate("bob", ca),
				certificate("root", new Certificates()))) {
			codes.add(range(connect(port,
					TlsChannelCredentials.newBuilder()
						.keyManager(client.toKeyManagerFactory().getKeyManagers())
						.trustManager(ca.trust())
						.build()),
					RANGE)
				.getCode());
		}
		Status.Code anonymous = EtcdError.USER_EMPTY.status().getCode();
		assertThat(codes).containsExactly(Status.Code.OK, Status.Code.PERMISSION_DENIED, anonymous, anonymous);
	}

	@Test
	void certificateCanBeRequiredWithoutNamingAUser() throws Exception {
		Certificates ca = new Certificates();
		TlsMaterial material = TlsMaterial.of(certificate("localhost", ca).toKeyManagerFactory(),
				ca.authority().toTrustManagerFactory());
		TlsOptions tls = TlsOptions.builder(() -> material)
			.clientAuth(ClientAuthentication.REQUIRE)
			.commonNameAsUser(false)
			.build();
		this.interceptors.add(SecurityInterceptors.requireTls(tls));
		AuthOptions auth = AuthOptions.builder().bcryptCost(4).declaration(AuthDeclaration.ENABLED).build();
		int port = serve(KvServerOptions.builder().port(PortOptions.builder().tls(tls).build()).auth(auth),
				TlsServerCredentials.newBuilder()
					.keyManager(material.keys().getKeyManagers())
					.trustManager(ca.trust())
					.clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
					.build());
		ChannelCredentials root = TlsChannelCredentials.newBuilder()
			.keyManager(certificate("root", ca).toKeyManagerFactory().getKeyManagers())
			.trustManager(ca.trust())
			.build();
		assertThat(range(connect(port, root), RANGE).getDescription()).isEqualTo("etcdserver: user name is empty");
	}

	private static X509Bundle certificate(String name, Certificates ca) {
		return ca.issue("CN=" + name, (builder) -> builder.addSanDnsName(name));
	}

	private static WatchRequest watch() {
		return WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1))
			.build();
	}

	private static <Q, A> TestCall<Q, A> stall(Channel channel, MethodDescriptor<Q, A> method, Q request) {
		TestCall<Q, A> call = new TestCall<>(channel.newCall(method, CallOptions.DEFAULT));
		call.send(request);
		call.halfClose();
		return call;
	}

	private static Status range(Channel channel, RangeRequest request) {
		return AuthServer.call(channel, KVGrpc.getRangeMethod(), request);
	}

	private Channel withLargeValue() throws IOException {
		int port = serve(KvServerOptions.builder().port(PortOptions.builder().maxBufferedBytes(4 << 20).build()),
				InsecureServerCredentials.create());
		Channel channel = connect(port, InsecureChannelCredentials.create());
		putLargeValue(channel);
		return channel;
	}

	private static void putLargeValue(Channel channel) {
		KVGrpc.newBlockingStub(channel)
			.put(PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[1 << 20])).build());
	}

	private int serve(KvServerOptions.Builder options, ServerCredentials credentials) throws IOException {
		KvServer server = KvServer.open(options.build());
		this.closers.push(server::close);
		Server other = NettyServerBuilder
			.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
			.directExecutor()
			.intercept(this::recordRangeSender)
			.addServices(ServerInternals.of(server).grpcServices(this.interceptors, null, false).definitions())
			.build()
			.start();
		this.closers.push(other::shutdownNow);
		return other.getPort();
	}

	private <Q, A> ServerCall.Listener<Q> recordRangeSender(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(new SimpleForwardingServerCall<>(call) {

			@Override
			public void sendMessage(A message) {
				if (message instanceof RangeResponse) {
					OtherServerTests.this.rangeSenders.add(Thread.currentThread());
				}
				super.sendMessage(message);
			}

		}, headers);
	}

	private Channel connect(int port, ChannelCredentials credentials) {
		ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port, credentials)
			.overrideAuthority("localhost")
			.flowControlWindow(64 << 10)
			.build();
		this.closers.push(channel::shutdownNow);
		return channel;
	}

}
