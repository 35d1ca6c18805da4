package dev.kvserver.reactive;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.LocalKvServerPort;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;

/** The fixture in an application whose port Spring Security would otherwise close. */
@ExtendWith(OutputCaptureExtension.class)
@SpringBootTest(classes = SecuredFixtureTests.Application.class)
@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
@DirtiesContext
@Tag("integration")
class SecuredFixtureTests {

	@Test
	void portServesTheTestWithoutAWarning(@LocalKvServerPort int port, CapturedOutput output) {
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		try {
			PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
			assertThat(KVGrpc.newBlockingStub(channel).put(put).getHeader().getRevision()).isPositive();
		}
		finally {
			channel.shutdownNow();
		}
		assertThat(output).doesNotContain("who may use");
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
