package dev.kvserver.spring.boot.server.internal.grpc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.grpc.test.autoconfigure.AutoConfigureTestGrpcTransport;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.grpc.client.GrpcChannelFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** The services with Spring Boot's transport for tests, which needs no TLS. */
@SpringBootTest(webEnvironment = WebEnvironment.NONE,
		properties = { "kv.server.tls.auto=true", "kv.server.listen.enabled=false",
				"kv.server.grpc.expose-on-application-server=true" })
@AutoConfigureTestGrpcTransport
@Tag("integration")
class KvGrpcTestTransportTests {

	@Test
	void servicesAreReachedWithoutAPort(@Autowired GrpcChannelFactory channels) throws Exception {
		try (GrpcClient client = new GrpcClient(channels.createChannel("kv"))) {
			GrpcClient.OpenWatch watch = client.watch("a");
			client.put("a", "1");
			assertThat(watch.eventValues(1)).containsExactly("1");
		}
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
