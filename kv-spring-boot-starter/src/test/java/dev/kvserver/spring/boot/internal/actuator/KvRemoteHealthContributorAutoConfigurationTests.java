package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvRemoteHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerTransportAutoConfiguration;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributors;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The health of external servers. */
class KvRemoteHealthContributorAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
				KvServerTransportAutoConfiguration.class, KvServerHealthContributorAutoConfiguration.class,
				KvClientAutoConfiguration.class, KvRemoteHealthContributorAutoConfiguration.class));

	@Test
	void applicationIsDownWhileItsServerIs() {
		this.contextRunner.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0").run((remote) -> {
			assertThat(remote).doesNotHaveBean(KvRemoteHealthIndicator.class);
			KvServer server = remote.getBean(KvServer.class);
			this.contextRunner
				.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=127.0.0.1:" + server.port(),
						"kv.client.request-timeout=200ms")
				.run((context) -> {
					KvRemoteHealthIndicator indicator = context.getBean(KvRemoteHealthIndicator.class);
					// On a busy machine, the first connection can take longer than the
					// timeout.
					Health health = await().until(() -> requireNonNull(indicator.health()),
							(now) -> now.getStatus().equals(Status.UP));
					assertThat(health.getDetails()).containsEntry("revision", 1L);
					server.close();
					assertThat(requireNonNull(indicator.health()).getStatus()).isEqualTo(Status.DOWN);
				});
		});
	}

	@Test
	void serverIsUpIfTheUserHasNoPermissions() {
		this.contextRunner.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "kv.server.auth.bcrypt-cost=4")
			.run((remote) -> {
				int port = remote.getBean(KvServer.class).port();
				addUsers(port);
				this.contextRunner
					.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=127.0.0.1:" + port,
							"kv.client.username=app", "kv.client.password=secret")
					.run((context) -> {
						Health health = requireNonNull(context.getBean(KvRemoteHealthIndicator.class).health());
						assertThat(health.getStatus()).isEqualTo(Status.UP);
						assertThat(health.getDetails()).isEmpty();
					});
			});
	}

	private static void addUsers(int port) {
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("app").setPassword("secret").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		channel.shutdownNow();
	}

	@Test
	void clientOfAnExternalServerHasItsOwnContributor() {
		ApplicationContextRunner both = this.contextRunner
			.withConfiguration(AutoConfigurations.of(HealthContributorRegistryAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");
		both.run((remote) -> {
			assertThat(remote).doesNotHaveBean(KvRemoteHealthIndicator.class);
			KvServer server = remote.getBean(KvServer.class);
			both.withPropertyValues("kv.client.endpoints=127.0.0.1:" + server.port()).run((context) -> {
				KvRemoteHealthIndicator indicator = context.getBean(KvRemoteHealthIndicator.class);
				assertThat(requireNonNull(indicator.health()).getStatus()).isEqualTo(Status.UP);
				assertThat(names(context)).containsExactly("kv", "kvClient");
			});
			both.withBean(KvConnectionDetails.class, () -> () -> List.of("127.0.0.1:" + server.port()))
				.run((context) -> assertThat(names(context)).containsExactly("kv", "kvClient"));
			assertThat(names(remote)).containsExactly("kv");
		});
	}

	private static List<String> names(ApplicationContext context) {
		return context.getBean(HealthContributorRegistry.class)
			.stream()
			.map(HealthContributors.Entry::name)
			.sorted()
			.toList();
	}

	@Test
	void indicatorCanBeDisabled() {
		this.contextRunner.withPropertyValues("kv.server.mode=external", "management.health.kv.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean("kvHealthContributor"));
	}

}
