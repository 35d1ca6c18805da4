package dev.kvserver.sample.cluster;

import java.nio.file.Path;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerEndpoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.AvailabilityProbesAutoConfiguration;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.application.AvailabilityHealthContributorAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

class ClusterMemberTests {

	private static final String MEMBERS = "kv.cluster.members=a=http://localhost:1,b=http://localhost:2";

	private static final String PORT = "kv.cluster.listen-addresses=localhost:0";

	@Test
	@Tag("integration")
	void memberWithoutMajorityIsDown(@TempDir Path directory) {
		new ApplicationContextRunner().withPropertyValues("kv.server.store.type=auto")
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
					KvServerHealthContributorAutoConfiguration.class, KvServerEndpointAutoConfiguration.class))
			.withPropertyValues("kv.server.name=a", MEMBERS, PORT, "kv.server.store.data-dir=" + directory,
					"management.endpoints.web.exposure.include=kv")
			.run((context) -> {
				assertThat(context.getBean(KvServerEndpoint.class).kv().status().up()).isFalse();
				Health health = requireNonNull(context.getBean("kvHealthContributor", HealthIndicator.class).health());
				assertThat(health.getStatus()).isEqualTo(Status.DOWN);
				assertThat(health.getDetails()).containsEntry("leader", "none")
					.hasEntrySatisfying("reason",
							(reason) -> assertThat(reason).asString().contains("Waiting for b at http://localhost:2"));
			});
	}

	/** Each replica would generate another one. 'c' is only a client. */
	@ParameterizedTest
	@ValueSource(strings = { "a", "c" })
	@Tag("more-integration")
	void replicaGeneratesNoSecret(String name, @TempDir Path directory) {
		new ApplicationContextRunner().withPropertyValues("kv.server.store.type=auto")
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientAutoConfiguration.class))
			.withPropertyValues("kv.server.name=" + name, "kv.cluster.size=2", MEMBERS, PORT,
					"kv.server.store.data-dir=" + directory)
			.run((context) -> assertThatException()
				.isThrownBy(KvValues.of(context.getBean(KvClient.class), "", KvCodec.text())::encrypted)
				.withMessageContaining("'kv.encryption.secret' is not set"));
	}

	@Test
	@Tag("more-integration")
	void readinessFollowsTheClusterIfConfigured(@TempDir Path directory) {
		new ApplicationContextRunner().withPropertyValues("kv.server.store.type=auto")
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
					KvServerHealthContributorAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class,
					AvailabilityHealthContributorAutoConfiguration.class, AvailabilityProbesAutoConfiguration.class,
					HealthContributorRegistryAutoConfiguration.class, HealthEndpointAutoConfiguration.class))
			.withPropertyValues("kv.server.name=a", MEMBERS, PORT, "kv.server.store.data-dir=" + directory,
					"management.endpoint.health.probes.enabled=true",
					"management.endpoint.health.group.readiness.include=readinessState,kv")
			.run((context) -> {
				AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
				AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
				HealthEndpoint health = context.getBean(HealthEndpoint.class);
				assertThat(requireNonNull(health.healthForPath("readiness")).getStatus()).isEqualTo(Status.DOWN);
				assertThat(requireNonNull(health.healthForPath("liveness")).getStatus()).isEqualTo(Status.UP);
			});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	@Tag("more-integration")
	void requiredConfigurationNeedsAMajority(@TempDir Path directory, CapturedOutput output) {
		String[] arguments = { "--spring.config.import=kv:", "--kv.client.request-timeout=200ms",
				"--kv.cluster.start-timeout=200ms", "--kv.server.name=a", "--" + MEMBERS, "--" + PORT,
				"--kv.server.store.data-dir=" + directory };
		assertThatException().isThrownBy(() -> ClusterSampleApplication.main(arguments));
		assertThat(output).contains("The embedded KV server does not respond")
			.contains("Waiting for b at http://localhost:2")
			.contains("Start a majority of the members of its cluster within 'kv.cluster.start-timeout', or use");
	}

	/** The others cannot start before it if a value in the store fails their start. */
	@Test
	@Tag("more-integration")
	void memberStartsWithoutAMajorityIfImportsAreDisabled(@TempDir Path directory) {
		try (ConfigurableApplicationContext context = SpringApplication.run(ClusterSampleApplication.class,
				"--spring.config.import=kv:", "--kv.config.enabled=false",
				"--kv.encryption.secret=0123456789abcdef0123456789abcdef", "--server.port=0",
				"--kv.server.listen.addresses=127.0.0.1:0", "--sample.coordination.enabled=false", "--kv.server.name=a",
				"--" + MEMBERS, "--" + PORT, "--kv.server.store.data-dir=" + directory)) {
			assertThat(context.getBean(KvServer.class).port()).isPositive();
		}
	}

}
