package dev.kvserver.spring.boot.internal.actuator;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvRemoteHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The health of external servers. */
class KvRemoteHealthContributorAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class,

				KvClientAutoConfiguration.class, KvRemoteHealthContributorAutoConfiguration.class));

	@Test
	void applicationIsDownWhileItsServerIs() {
		this.contextRunner.run((context) -> assertThat(context).doesNotHaveBean(KvRemoteHealthIndicator.class));
		try (RemoteServer remote = new RemoteServer(null)) {
			KvServer server = remote.server();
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
		}
	}

	@Test
	void serverIsUpIfTheUserHasNoPermissions() {
		try (RemoteServer remote = new RemoteServer(null)) {
			remote.enableAuth();
			this.contextRunner
				.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + remote.endpoint(),
						"kv.client.username=app", "kv.client.password=secret")
				.run((context) -> {
					Health health = requireNonNull(context.getBean(KvRemoteHealthIndicator.class).health());
					assertThat(health.getStatus()).isEqualTo(Status.UP);
					assertThat(health.getDetails()).isEmpty();
				});
		}
	}

	@Test
	void indicatorCanBeDisabled() {
		this.contextRunner
			.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=127.0.0.1:1",
					"management.health.kv.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean("kvHealthContributor"));
	}

}
