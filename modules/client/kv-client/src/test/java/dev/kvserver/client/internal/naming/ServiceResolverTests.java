package dev.kvserver.client.internal.naming;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Channels that resolve a service by its name. The instances are servers with a key that
 * contains their name.
 */
class ServiceResolverTests {

	private static final int CHANNELS = Integer.getInteger("kv.channels", 50);

	private final TestServer registry = new TestServer();

	private final KvClient client = this.registry.client();

	private final KvServices services = new KvServices(this.client);

	private final TestServer one = instance("one");

	private final TestServer two = instance("two");

	private final ManagedChannel channel = channel();

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.client.close();
		this.one.close();
		this.two.close();
		this.registry.close();
	}

	private static TestServer instance(String name) {
		TestServer server = new TestServer();
		try (KvClient own = server.client()) {
			own.put("me", name);
		}
		return server;
	}

	private ManagedChannel channel() {
		return ManagedChannelBuilder.forTarget("etcd:///orders")
			.setNameResolverArg(KvServices.NAME_RESOLVER_ARG, this.services)
			.defaultLoadBalancingPolicy("round_robin")
			.usePlaintext()
			.build();
	}

	private KvRegistration register(TestServer server) {
		KvRegistration registration = this.services.register("orders", KvServiceInstance.of(server.endpoint()));
		registration.registered().join();
		return registration;
	}

	private static String call(ManagedChannel on, boolean waits) {
		KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(on).withDeadlineAfter(30, TimeUnit.SECONDS);
		return (waits ? stub.withWaitForReady() : stub)
			.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("me")).build())
			.getKvs(0)
			.getValue()
			.toStringUtf8();
	}

	/** Calls the service until exactly these instances respond. */
	private void awaitCallsTo(String... names) {
		await().until(() -> {
			Set<String> responding = new HashSet<>();
			for (int i = 0; i < 4; i++) {
				responding.add(call(this.channel, true));
			}
			return responding;
		}, Set.of(names)::equals);
	}

	@Test
	void callsAreDistributedOverTheRegisteredInstances() {
		KvRegistration first = register(this.one);
		assertThat(call(this.channel, false)).isEqualTo("one");
		register(this.two);
		awaitCallsTo("one", "two");
		first.close();
		awaitCallsTo("two");
	}

	@Test
	void serviceIsUnavailableUntilThereIsAnInstance() {
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> call(this.channel, false))
			.satisfies((ex) -> assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE))
			.withMessageContaining("The service 'orders' has no instances");
		register(this.two);
		assertThat(call(this.channel, true)).isEqualTo("two");
	}

	@Test
	@Tag("integration")
	void callsContinueWithoutTheRegistry() {
		register(this.one);
		assertThat(call(this.channel, false)).isEqualTo("one");
		this.registry.close();
		assertThat(call(this.channel, false)).isEqualTo("one");
		ManagedChannel later = channel();
		assertThat(call(later, false)).isEqualTo("one");
		later.shutdownNow();
	}

	@Test
	@Tag("integration")
	void idleAndNewChannelsShareOneWatch() {
		register(this.one);
		for (int i = 0; i < CHANNELS; i++) {
			assertThat(call(this.channel, false)).isEqualTo("one");
			this.channel.enterIdle();
			ManagedChannel other = channel();
			assertThat(call(other, false)).isEqualTo("one");
			other.shutdownNow();
		}
		// The registration watches its own key, after a moment.
		assertThat(this.registry.server().status().watches().watchers()).isBetween(1, 2);
	}

	@Test
	void invalidAddressIsLeftOut() {
		this.client.put("orders/typo", "{\"Addr\":\"127.0.0.1:90900\"}");
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> call(this.channel, false))
			.withMessageContaining("127.0.0.1:90900");
		register(this.one);
		assertThat(call(this.channel, true)).isEqualTo("one");
	}

	@Test
	void channelWithoutServicesIsRejected() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> ManagedChannelBuilder.forTarget("etcd:///orders").usePlaintext().build())
			.withMessageContaining("setNameResolverArg");
	}

}
