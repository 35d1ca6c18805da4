package dev.kvserver.spring.boot.test;

import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.inprocess.InProcessChannelBuilder;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The application configures a directory, a fixed port, a fixed name and an external
 * server. It does not have Actuator.
 */
@SpringBootTest(properties = { "kv.server.store.data-dir=/nowhere", "kv.server.listen.addresses=192.0.2.1:2379",
		"kv.server.mode=external", "kv.server.in-process.enabled=true", "kv.server.in-process.name=kv" })
@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
class AutoConfigureTestKvTests {

	@Autowired
	private TestKv kv;

	@Autowired
	private KvServer server;

	@Autowired
	private KvServerOptions options;

	@LocalKvServerPort
	private int port;

	@Test
	void storeIsInMemoryOnAFreePortOfTheLoopbackInterface() {
		assertThat(this.options.store().dataDirectory()).isNull();
		assertThat(this.port).isEqualTo(this.server.port()).isNotEqualTo(2379);
		assertThat(this.kv.endpoint()).isEqualTo("http://127.0.0.1:" + this.port);
	}

	@Test
	void inProcessNameIsUnique() {
		assertThat(this.options.inProcessName()).isNotNull().isNotEqualTo("kv");
	}

	@Test
	void heldInProcessStreamReceivesAllItsRequests() throws InterruptedException {
		ManagedChannel channel = InProcessChannelBuilder.forName(requireNonNull(this.options.inProcessName()))
			.directExecutor()
			.build();
		try (HeldCall held = this.kv.delay(KvMethod.WATCH)) {
			CountDownLatch created = new CountDownLatch(3);
			ClientCall<WatchRequest, WatchResponse> call = channel.newCall(WatchGrpc.getWatchMethod(),
					CallOptions.DEFAULT);
			call.start(new ClientCall.Listener<>() {

				@Override
				public void onMessage(WatchResponse response) {
					created.countDown();
				}

			}, new Metadata());
			call.request(3);
			for (int i = 0; i < 3; i++) {
				call.sendMessage(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()).build());
			}
			held.awaitArrival().release();
			assertThat(created.await(60, TimeUnit.SECONDS)).isTrue();
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Test
	void historyIsKeptHoweverFarTheClockMoves() {
		assertThat(this.options.compactionPolicy()).isEqualTo(new CompactionPolicy.None());
	}

	@Test
	void valuesCanBeWrittenAndRead() {
		long first = this.kv.put("a", "1");
		assertThat(this.kv.put("b", "2")).isEqualTo(first + 1);
		assertThat(this.kv.get("a")).isEqualTo("1");
		assertThat(this.kv.get("c")).isNull();
		assertThat(this.kv.dump()).isEqualTo(Map.of("a", "1", "b", "2"));
	}

	@Test
	void resetDeletesAllKeysAndRevisionsContinue() {
		long before = this.kv.put("a", "1");
		this.kv.reset();
		assertThat(this.kv.dump()).isEmpty();
		assertThat(this.kv.put("a", "1")).isGreaterThan(before);
	}

	@Test
	void starterWorksWithoutActuator() {
		assertThat(
				ClassUtils.isPresent("org.springframework.boot.health.contributor.Health", getClass().getClassLoader()))
			.isFalse();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
