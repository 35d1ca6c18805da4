package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import dev.kvserver.server.internal.transport.PortLeakCheck;
import io.grpc.CallOptions;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * gRPC and HTTP/1 on one port.
 */
@ExtendWith(PortLeakCheck.class)
class KvPortTests {

	private static final String GET_VERSION = "GET /version HTTP/1.1\r\nHost: x\r\n\r\n";

	private static final String VERSION = "{\"etcdserver\":\"3.7.0\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}";

	private final OpenPort server = new OpenPort(UnaryOperator.identity());

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void grpcIsServedWithPriorKnowledge() {
		HealthCheckResponse response = HealthGrpc.newBlockingStub(this.server.channel())
			.check(HealthCheckRequest.getDefaultInstance());
		assertThat(response.getStatus()).isEqualTo(ServingStatus.SERVING);
	}

	@Test
	void callsHaveARemoteAddress() throws Exception {
		ClientCalls.asyncBidiStreamingCall(this.server.channel().newCall(TestServices.WATCH, CallOptions.DEFAULT),
				TestServices.ignoring());
		assertThat(this.server.services.remotes.poll(60, TimeUnit.SECONDS)).isInstanceOf(InetSocketAddress.class);
	}

	@Test
	void versionIsServedOverHttp1() throws IOException {
		try (RawConnection client = this.server.connect()) {
			RawConnection.Response response = client.send(GET_VERSION).readResponse();
			assertThat(response.statusLine()).isEqualTo("HTTP/1.1 200 OK");
			assertThat(response.header("Content-Type")).isEqualTo("application/json");
			assertThat(response.body()).isEqualTo(VERSION);
		}
	}

	/** The decoder has kept these bytes when the response is written. */
	@Test
	void inputAfterARefusedHeadIsDiscarded() throws IOException {
		for (int i = 0; i < 50; i++) {
			try (RawConnection client = this.server.connect()) {
				client.send("POST /version HTTP/1.1\r\nContent-Length: 9000\r\n\r\n" + "x".repeat(9_000));
				assertThat(client.readResponse().statusLine()).isEqualTo("HTTP/1.1 400 Bad Request");
			}
		}
	}

	@Test
	void requestMayComeByteByByte() throws IOException {
		try (RawConnection client = this.server.connect()) {
			assertThat(client.sendByteByByte(GET_VERSION).readResponse().body()).isEqualTo(VERSION);
		}
	}

}
