package dev.kvserver.sample;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.LocalKvServerPort;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * With {@code RANDOM_PORT}, a test calls the server as an etcd client does, through the
 * interceptors.
 */
@SpringBootTest
@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
class EtcdClientTests {

	private final List<ManagedChannel> channels = new ArrayList<>();

	@LocalKvServerPort
	private int clientPort;

	@Autowired
	private Flags flags;

	@AfterEach
	void disconnect() {
		this.channels.forEach(ManagedChannel::shutdownNow);
	}

	@Test
	void applicationSeesTheFlagOfAClient() {
		PutRequest put = PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("flags/beta"))
			.setValue(ByteString.copyFromUtf8("20%"))
			.build();
		long revision = connect(this.clientPort).put(put).getHeader().getRevision();
		assertThat(this.flags.find("beta")).isEqualTo(new Flag("beta", "20%", revision));
	}

	@Test
	void bothPortsServeTheFlagsThroughTheInterceptor(@Autowired GrpcServerLifecycle grpcServer,
			@Autowired CallCounter counter) {
		this.flags.set("dark-mode", "on");
		RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("flags/dark-mode")).build();
		for (int port : List.of(this.clientPort, grpcServer.getPort())) {
			assertThat(connect(port).range(get).getKvs(0).getValue().toStringUtf8()).isEqualTo("on");
		}
		assertThat(counter.counts()).containsEntry("etcdserverpb.KV/Range", 2L);
	}

	@Test
	void callsOfTheConsoleAreNotCounted(@Autowired CallCounter counter) {
		Map<String, Long> before = Map.copyOf(counter.counts());
		String response = RestClient.create()
			.post()
			.uri("http://localhost:{port}/console/api/kv/range", this.clientPort)
			.header("Grpc-Metadata-Kv-Client", "console")
			.contentType(MediaType.APPLICATION_JSON)
			.body("{\"key\":\"YQ==\"}")
			.retrieve()
			.body(String.class);
		assertThat(response).contains("revision");
		assertThat(counter.counts()).isEqualTo(before);
	}

	private KVGrpc.KVBlockingStub connect(int port) {
		ManagedChannel channel = ManagedChannelBuilder.forAddress("localhost", port).usePlaintext().build();
		this.channels.add(channel);
		return KVGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
	}

}
