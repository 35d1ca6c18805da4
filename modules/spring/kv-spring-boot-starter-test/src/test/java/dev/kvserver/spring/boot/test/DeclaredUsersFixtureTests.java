package dev.kvserver.spring.boot.test;

import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The servers of tests have the users that the application declares. */
@SpringBootTest(classes = DeclaredUsersFixtureTests.Application.class, properties = { "kv.server.auth.enabled=true",
		"kv.server.auth.bcrypt-cost=4", "kv.server.auth.users.root.password=secret" })
class DeclaredUsersFixtureTests {

	private static void assertThatOnlyRootIsServed(List<String> endpoints) {
		try (GrpcKvStore anonymous = GrpcKvStore.builder(endpoints).build();
				GrpcKvStore root = GrpcKvStore.builder(endpoints).user("root", "secret").build()) {
			assertThatThrownBy(() -> anonymous.get("key", TestKv.TIMEOUT)).hasMessageContaining("user name is empty");
			assertThat(root.get("key", TestKv.TIMEOUT)).isNotNull();
		}
	}

	@Nested
	@AutoConfigureTestKv(transport = AutoConfigureTestKv.Transport.RANDOM_PORT)
	class OneServer {

		@Test
		void usersStayAfterAReset(@Autowired TestKv kv, @Autowired KvClient client) {
			kv.put("old", "value");
			kv.reset();
			client.put("key", "value");
			assertThatOnlyRootIsServed(List.of(kv.endpoint()));
		}

	}

	@Nested
	@AutoConfigureTestKv(members = 2)
	@DirtiesContext
	@Tag("integration")
	class SeveralMembers {

		@Test
		void usersStayAfterAReset(@Autowired KvTestCluster cluster, @Autowired KvClient client) {
			cluster.reset();
			client.put("key", "value");
			assertThatOnlyRootIsServed(cluster.endpoints());
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
