package dev.kvserver.spring.boot.server.internal.actuator;

import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvRemoteHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.actuator.KvRemoteHealthIndicator;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerHealthContributorAutoConfiguration;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.HealthContributors;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The health of an application that has a server and uses an external one. */
class ClientHealthTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvServerHealthContributorAutoConfiguration.class, KvClientAutoConfiguration.class,
				KvRemoteHealthContributorAutoConfiguration.class));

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

}
