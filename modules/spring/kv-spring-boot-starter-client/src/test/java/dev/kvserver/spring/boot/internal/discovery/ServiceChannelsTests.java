package dev.kvserver.spring.boot.internal.discovery;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientProperties;
import org.springframework.mock.env.MockEnvironment;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A service with three instances, one of which always fails. */
class ServiceChannelsTests {

	private static final int CHANGES = Integer.getInteger("kv.changes", 1_000);

	private static final int CALLS = 100;

	private volatile boolean calling = true;

	private final RemoteServer registry = new RemoteServer(null);

	private final KvClient client = KvClient.builder(this.registry.server().store()).build();

	private final KvServices services = new KvServices(this.client);

	private final List<Server> servers = new ArrayList<>();

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.forEach(Server::shutdownNow);
		this.registry.close();
	}

	private ManagedChannel channel(@Nullable Status failure, int attempts, ClientInterceptor... interceptors)
			throws IOException {
		for (int i = 0; i < 3; i++) {
			Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
				.addService(new NumberService(i, (i == 1) ? failure : null))
				.build()
				.start();
			this.servers.add(server);
			this.services.register("orders", KvServiceInstance.of("127.0.0.1:" + server.getPort())).registered().join();
		}
		ServiceChannels<NettyChannelBuilder> customizer = new ServiceChannels<>(this.services,
				new GrpcClientProperties(), new MockEnvironment(), attempts, Duration.ofMillis(250));
		NettyChannelBuilder builder = NettyChannelBuilder.forTarget("etcd:///orders")
			.usePlaintext()
			.intercept(interceptors);
		Map<String, Object> config = new HashMap<>();
		customizer.customize("etcd:///orders", config);
		customizer.customize("etcd:///orders", builder);
		return builder.defaultServiceConfig(config).build();
	}

	/** Without outlier detection, every third call would fail. */
	@Test
	@Tag("integration")
	void failingInstanceIsLeftOut() throws IOException {
		ManagedChannel channel = channel(Status.INTERNAL, 1);
		// The failing instance can be the last one that is connected.
		await().untilAsserted(() -> assertThatExceptionOfType(StatusRuntimeException.class)
			.isThrownBy(() -> NumberService.call(channel)));
		for (int succeeded = 0; succeeded < 20;) {
			try {
				NumberService.call(channel);
				succeeded++;
			}
			catch (StatusRuntimeException ex) {
				succeeded = 0;
			}
		}
		channel.shutdownNow();
	}

	/** gRPC's own outlier detection does not end some of these calls. */
	@Test
	@Tag("integration")
	void callsSucceedWhileInstancesChange() throws Exception {
		ManagedChannel channel = channel(null, 1);
		KVGrpc.KVStub stub = KVGrpc.newStub(channel);
		Semaphore permits = new Semaphore(CALLS);
		Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
		CompletableFuture<Void> calls = CompletableFuture.runAsync(() -> {
			while (this.calling) {
				permits.acquireUninterruptibly();
				stub.range(RangeRequest.getDefaultInstance(), new StreamObserver<>() {

					@Override
					public void onNext(RangeResponse response) {
					}

					@Override
					public void onError(Throwable failure) {
						failures.add(failure);
						permits.release();
					}

					@Override
					public void onCompleted() {
						permits.release();
					}

				});
			}
		});
		for (int i = 0; i < CHANGES; i++) {
			KvRegistration registration = this.services.register("orders", KvServiceInstance.of("127.0.0.2:1"));
			registration.registered().join();
			registration.close();
		}
		this.calling = false;
		calls.get(30, TimeUnit.SECONDS);
		assertThat(permits.tryAcquire(CALLS, 30, TimeUnit.SECONDS)).isTrue();
		assertThat(failures).isEmpty();
		channel.shutdownNow();
	}

	/** Otherwise, it would still look for outliers. */
	@Test
	@Tag("integration")
	void closedChannelIsReleased() throws IOException {
		WeakReference<ClientInterceptor> closed = closedChannel();
		await().until(() -> {
			System.gc();
			return closed.refersTo(null);
		});
	}

	/** Returns an object to which only the channel refers. */
	private WeakReference<ClientInterceptor> closedChannel() throws IOException {
		ClientInterceptor interceptor = MetadataUtils.newAttachHeadersInterceptor(new Metadata());
		ManagedChannel channel = channel(null, 1, interceptor);
		assertThat(NumberService.call(channel)).isBetween(0L, 2L);
		channel.shutdownNow();
		return new WeakReference<>(interceptor);
	}

	@Test
	void callIsRetriedOnAnotherInstanceIfThatIsEnabled() throws IOException {
		ManagedChannel channel = channel(Status.UNAVAILABLE, 3);
		// At first, only the failing instance may be connected.
		await().ignoreExceptions().until(() -> NumberService.call(channel) != 1);
		for (int i = 0; i < 10; i++) {
			assertThat(NumberService.call(channel)).isNotEqualTo(1);
		}
		channel.shutdownNow();
	}

	@Test
	void otherTargetsAreNotChanged() {
		Map<String, Object> config = new HashMap<>();
		new ServiceChannels<NettyChannelBuilder>(this.services, new GrpcClientProperties(), new MockEnvironment(), 3,
				Duration.ofSeconds(1))
			.customize("localhost:9090", config);
		assertThat(config).isEmpty();
	}

}
