package dev.kvserver.coexistence;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;

/** A test of an application that serves etcd's services on the server of net.devh. */
@SpringBootTest(classes = OlderGrpcStarterTests.Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE,
		properties = "kv.server.grpc.expose-on-application-server=true")
@DirtiesContext
@Tag("integration")
class DevhTestPortTests {

	@Test
	void portIsFree(@Autowired OlderGrpcStarterTests.Started started) {
		assertThat(started.port).isPositive().isNotEqualTo(9090);
	}

}
