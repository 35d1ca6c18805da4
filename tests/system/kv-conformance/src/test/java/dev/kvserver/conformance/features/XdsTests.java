package dev.kvserver.conformance.features;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A client finds a server by xDS. The control plane is a service on the port of another
 * server.
 */
@Tag("integration")
class XdsTests {

	private static final String BOOTSTRAP = "io.grpc.xds.bootstrapConfig";

	private static KvServer open() {
		return KvServer.open(KvServerOptions.builder()
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
				.build())
			.build());
	}

	@Test
	void serverIsFoundByXds() {
		try (KvServer server = open(); KvServer control = open()) {
			server.listen();
			ControlPlane plane = new ControlPlane("orders", server.port());
			control.listen(KvServerExtensions.builder().services(List.of(plane.bindService())).build());
			System.setProperty(BOOTSTRAP, """
					{
						"xds_servers": [{
							"server_uri": "127.0.0.1:%d",
							"channel_creds": [{"type": "insecure"}],
							"server_features": ["xds_v3"]
						}],
						"node": {"id": "test"}
					}
					""".formatted(control.port()));
			ManagedChannel channel = ManagedChannelBuilder.forTarget("xds:///orders").usePlaintext().build();
			try {
				long revision = KVGrpc.newBlockingStub(channel)
					.withDeadlineAfter(30, TimeUnit.SECONDS)
					.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
					.getHeader()
					.getRevision();
				assertThat(revision).isEqualTo(2);
				assertThat(server.status().keys()).isEqualTo(1);
			}
			finally {
				channel.shutdownNow();
				System.clearProperty(BOOTSTRAP);
			}
		}
	}

}
