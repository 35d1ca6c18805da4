package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.grpc.test.autoconfigure.LocalGrpcServerPort;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests of an application that serves etcd's services on its own gRPC server. */
@SpringBootTest(classes = ApplicationServerPortTests.Application.class, properties = "spring.config.name=exposing")
@DirtiesContext
class ApplicationServerPortTests {

	private static void assertServesOnAFreePort(int port, KvClient client) {
		assertThat(port).isNotEqualTo(9090);
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		try {
			KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
			assertThat(client.get("a")).isNotNull();
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Test
	void plainTestHasAFreePort(@LocalGrpcServerPort int port, @Autowired KvClient client) {
		assertServesOnAFreePort(port, client);
	}

	@Nested
	@AutoConfigureTestKv
	class WithTheFixture {

		@Test
		void portIsFree(@LocalGrpcServerPort int port, @Autowired KvClient client) {
			assertServesOnAFreePort(port, client);
		}

		@Test
		void connectionsOfThatServerAreDropped(@LocalGrpcServerPort int port, @Autowired TestKv kv,
				@Autowired KvClient client) throws IOException {
			try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
				socket.setSoTimeout(60_000);
				assertThat(socket.getInputStream().read()).as("the start of the server's settings").isZero();

				kv.dropConnections();

				assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
					.as("frames before the end")
					.doesNotContain("app_requested");
			}
			assertServesOnAFreePort(port, client);
		}

	}

	@Nested
	@AutoConfigureTestKv
	@Import(OwnChannels.class)
	@Tag("integration")
	class WithChannelsOfTheApplication {

		@Test
		void droppingConnectionsIsRefusedAndDroppingStreamsIsNot(@Autowired TestKv kv) {
			assertThatIllegalStateException().isThrownBy(kv::dropConnections)
				.withMessageContainingAll("Spring Boot's gRPC server", "dropStreams()");
			kv.dropStreams();
		}

	}

	static class OwnChannels implements ServerBuilderCustomizer<NettyServerBuilder> {

		@Override
		public void customize(NettyServerBuilder builder) {
			builder.channelType(NioServerSocketChannel.class);
		}

	}

	@Nested
	@AutoConfigureTestKv(members = 3)
	@Tag("integration")
	class WithACluster {

		@Test
		void configuredPortStaysClosed(@Autowired Environment environment) {
			assertThat(environment.getProperty("local.grpc.server.port")).isNotEqualTo("9090");
			assertThat(environment.getProperty("spring.grpc.server.port")).isEqualTo("0");
		}

	}

	@Nested
	@TestPropertySource(properties = "kv.server.grpc.expose-on-application-server=false")
	class WithoutOurProperty {

		@Test
		void settingsOfTheApplicationRemain(@Autowired Environment environment) {
			assertThat(environment.getProperty("spring.grpc.server.port")).isEqualTo("9090");
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
