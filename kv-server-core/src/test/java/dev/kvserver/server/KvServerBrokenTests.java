package dev.kvserver.server;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * After an unexpected exception in a thread of the server, all calls are rejected.
 */
@Timeout(300)
class KvServerBrokenTests {

	private static final String STOPPED = "UNAVAILABLE: etcdserver: server stopped";

	private static final ByteString KEY = ByteString.copyFromUtf8("k");

	private volatile boolean broken;

	@Test
	void allCallsAreRejectedAndStreamsEnd() throws Exception {
		try (KvServer server = open()) {
			server.listen();
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				TestCall<?, WatchResponse> watch = TestCall.open(channel, WatchGrpc.getWatchMethod(),
						WatchRequest.newBuilder()
							.setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
							.build());
				TestCall<?, LeaseKeepAliveResponse> keepAlive = TestCall.open(channel,
						LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(1).build());
				assertThat(watch.next().getCreated()).isTrue();
				assertThat(keepAlive.next().getID()).isOne();
				breakDown(server);
				assertThat(watch.status().asException()).hasMessage(STOPPED);
				assertThat(keepAlive.status().asException()).hasMessage(STOPPED);
				assertRefusesEverything(channel);
			}
		}
	}

	@Test
	void embeddedStoreRejectsCalls() {
		try (KvServer server = open()) {
			breakDown(server);
			assertThat(server.health().reason()).isEqualTo("kv-scheduler: broken on purpose");
			for (boolean serializable : new boolean[] { true, false }) {
				RangeRequest read = RangeRequest.newBuilder().setKey(KEY).setSerializable(serializable).build();
				assertThatExceptionOfType(ExecutionException.class)
					.isThrownBy(() -> server.store().range(read).get(60, TimeUnit.SECONDS))
					.withMessageContaining("etcdserver: server stopped");
			}
		}
	}

	@Test
	void portThatIsOpenedLaterRejectsCalls() {
		try (KvServer server = open()) {
			breakDown(server);
			server.listen();
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				assertRefusesEverything(channel);
			}
		}
	}

	private void assertRefusesEverything(Channel channel) {
		KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
		assertRefused(() -> kv.range(RangeRequest.newBuilder().setKey(KEY).build()));
		assertRefused(() -> kv.range(RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build()));
		assertRefused(() -> kv.put(PutRequest.newBuilder().setKey(KEY).build()));
		assertRefused(() -> LeaseGrpc.newBlockingStub(channel).leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
		assertRefused(() -> MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));
		assertThat(HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()).getStatus())
			.isEqualTo(ServingStatus.NOT_SERVING);
	}

	private static void assertRefused(ThrowingCallable call) {
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(call).withMessage(STOPPED);
	}

	private void breakDown(KvServer server) {
		this.broken = true;
		// Wakes up the thread, which then reads the clock.
		Future<?> granting = server.store().leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
		assertThat(granting).isNotNull();
		await().until(() -> !server.health().up());
	}

	private KvServer open() {
		return KvServer.open(KvServerOptions.builder()
			.port(Loopback.PORT)
			.onFailure(FailurePolicy.STAY)
			.clock(this::nanoTime)
			.build());
	}

	private long nanoTime() {
		if (this.broken && Thread.currentThread().getName().equals("kv-scheduler")) {
			throw new IllegalStateException("broken on purpose");
		}
		return System.nanoTime();
	}

}
