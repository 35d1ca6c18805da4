package dev.kvserver.server;

import java.io.IOException;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A port without HTTP/1. */
class GrpcOnlyPortTests {

	@Test
	void httpIsOnlyAvailableAtTheAddressForMetrics() throws Exception {
		PortOptions port = Loopback.add(Loopback.port(), Serves.METRICS, Loopback.ANY_PORT).http(false).build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port).build())) {
			server.listen();
			ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
			KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
			channel.shutdownNow();
			assertThatExceptionOfType(IOException.class).isThrownBy(() -> Loopback.get(server.port(), "/health"));
			assertThat(Loopback.get(server.metricsAddresses().get(0).getPort(), "/health").statusCode()).isEqualTo(200);
		}
	}

}
