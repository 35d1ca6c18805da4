package dev.kvserver.reactive;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.testing.Waiting;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.netty.util.concurrent.FastThreadLocalThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** A non-blocking guard and the observation never make a server's event loop wait. */
@ExtendWith(BlockingCalls.class)
@Tag("more-integration")
@Timeout(180)
class ServerLoopTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("agents/1");

	private static final String SLEEPY = "sleepy";

	/** The methods for which the guard has run on an event loop. */
	private final Set<String> onLoop = ConcurrentHashMap.newKeySet();

	private final KvGuard guard = KvGuard.nonBlocking(this::allows);

	@Test
	void bothServersOfAnApplication(@TempDir Path data) throws Exception {
		try (ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.properties("kv.server.mode=standalone", "kv.server.store.data-dir=" + data,
					"kv.server.listen.addresses=127.0.0.1:0", "kv.server.auth.enabled=false",
					"kv.server.interceptors.observation=true", "kv.server.grpc.expose-on-application-server=true",
					"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0", "kv.session.enabled=false",
					"kv.encryption.secret=0123456789abcdefghijklmnopqrstuvwxyz")
			.initializers((GenericApplicationContext context) -> context.registerBean(KvGuard.class, () -> this.guard))
			.run()) {
			assertNoLoopWaits(application.getBean(KvServer.class).port());
			assertNoLoopWaits(application.getBean(GrpcServerLifecycle.class).getPort());
		}
	}

	/** A follower has to ask its leader before it knows the current keys of a lease. */
	@Test
	void follower(@TempDir Path directory) throws Exception {
		try (ServerCluster cluster = new ServerCluster(directory, 3)) {
			cluster
				.extend(KvServerExtensions.builder().interceptors(List.of(KvInterceptors.guard(this.guard))).build());
			cluster.startAll();
			assertNoLoopWaits(cluster.get(cluster.follower()).port());
		}
	}

	private boolean allows(KvEffect effect) {
		if (Thread.currentThread() instanceof FastThreadLocalThread) {
			this.onLoop.add(effect.method().replaceFirst(".*/", ""));
		}
		if (effect.reads(SLEEPY)) {
			Waiting.pause(Duration.ofMillis(1));
		}
		return effect.user().isEmpty() && effect.isWithin("agents/", SLEEPY);
	}

	private void assertNoLoopWaits(int port) throws Exception {
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		try {
			this.onLoop.clear();
			callAsAnAgent(channel);
			assertThat(BlockingCalls.take()).isEmpty();
			assertThat(this.onLoop).containsExactlyInAnyOrder("LeaseGrant", "Watch", "Put", "Range", "LeaseKeepAlive",
					"Lock");

			KVGrpc.newBlockingStub(channel)
				.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(SLEEPY)).build());
			assertThat(BlockingCalls.take()).as("what BlockHound must find")
				.singleElement()
				.asString()
				.contains("sleep");
		}
		finally {
			channel.shutdownNow();
		}
	}

	private static void callAsAnAgent(ManagedChannel channel) throws Exception {
		var leases = LeaseGrpc.newBlockingV2Stub(channel);
		var keys = KVGrpc.newBlockingV2Stub(channel);
		long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
		var watch = WatchGrpc.newBlockingV2Stub(channel).watch();
		watch.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
		assertThat(requireNonNull(watch.read()).getCreated()).isTrue();
		keys.put(PutRequest.newBuilder().setKey(KEY).setLease(lease).build());
		assertThat(requireNonNull(watch.read()).getEventsCount()).isOne();
		assertThat(keys.range(RangeRequest.newBuilder().setKey(KEY).build()).getCount()).isOne();
		var renewals = leases.leaseKeepAlive();
		renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
		assertThat(requireNonNull(renewals.read()).getTTL()).isPositive();
		LockGrpc.newBlockingV2Stub(channel).lock(LockRequest.newBuilder().setName(KEY).setLease(lease).build());
		assertThat(leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build())
			.getKeysCount()).isEqualTo(2);
		leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
	}

	@EnableAutoConfiguration
	static class Application {

	}

}
