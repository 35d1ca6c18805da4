package dev.kvserver.spring.boot.server.internal.actuator;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerHealthContributorAutoConfiguration;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.contributor.HealthContributorAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

class KvServerHealthContributorAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
				KvServerHealthContributorAutoConfiguration.class, HealthContributorAutoConfiguration.class));

	@Test
	void runningServerIsUp() {
		this.contextRunner.run((context) -> {
			assertThat(context).hasSingleBean(KvServerHealthIndicator.class).hasBean("kvHealthContributor");
			Health health = context.getBean(KvServerHealthIndicator.class).health();
			assertThat(health.getStatus()).isEqualTo(Status.UP);
			assertThat(health.getDetails()).containsEntry("leader", "8e9e05c52164694d")
				.containsEntry("revision", context.getBean(KvServer.class).status().revision())
				.containsOnlyKeys("leader", "revision", "dbSize");
		});
	}

	@Test
	void serverWithAnAlarmIsDown() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.run((context) -> {
				raiseAlarm(context.getBean(KvServer.class).port());
				Health health = context.getBean(KvServerHealthIndicator.class).health();
				assertThat(health.getStatus()).isEqualTo(Status.DOWN);
				assertThat(health.getDetails()).containsEntry("alarms", List.of("NOSPACE"));
			});
	}

	@Test
	@Tag("integration")
	void serverIsDownIfTheSecretIsRefusedLate() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class))
			.withUserConfiguration(LateClient.class)
			.withPropertyValues("kv.server.mode=standalone")
			.run((context) -> {
				KvServerHealthIndicator indicator = context.getBean(KvServerHealthIndicator.class);
				context.getBean(LateClient.class).majority.complete(true);
				Health health = await().until(indicator::health, (now) -> now.getStatus().equals(Status.DOWN));
				assertThat(health.getDetails().toString()).contains("secret-fingerprints/",
						"kv.encryption.previous-secrets");
			});
	}

	private static void raiseAlarm(int port) {
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		try {
			MaintenanceGrpc.newBlockingStub(channel)
				.alarm(AlarmRequest.newBuilder()
					.setAction(AlarmRequest.AlarmAction.ACTIVATE)
					.setAlarm(AlarmType.NOSPACE)
					.build());
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Test
	void closedServerIsDown() {
		this.contextRunner.run((context) -> {
			context.getBean(KvServer.class).close();
			assertThat(context.getBean(KvServerHealthIndicator.class).health().getStatus()).isEqualTo(Status.DOWN);
		});
	}

	@Test
	void indicatorCanBeDisabled() {
		this.contextRunner.withPropertyValues("management.health.kv.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(KvServerHealthIndicator.class));
	}

	@Test
	void indicatorIsMissingWithoutAServer() {
		this.contextRunner.withPropertyValues("kv.server.mode=external")
			.run((context) -> assertThat(context).doesNotHaveBean("kvHealthContributor"));
	}

	@Test
	void indicatorIsMissingWithoutTheHealthClasses() {
		this.contextRunner.withClassLoader(new FilteredClassLoader(HealthContributor.class))
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean("kvHealthContributor"));
	}

	@Test
	void customIndicatorIsUsed() {
		this.contextRunner.withUserConfiguration(OwnIndicator.class)
			.run((context) -> assertThat(context).hasBean("kvHealthIndicator").doesNotHaveBean("kvHealthContributor"));
	}

	@Configuration(proxyBeanMethods = false)
	static class OwnIndicator {

		@Bean
		HealthIndicator kvHealthIndicator() {
			return () -> Health.unknown().build();
		}

	}

	/** A client that gets no response at the start, and has the wrong secret. */
	@Configuration(proxyBeanMethods = false)
	static class LateClient {

		final CompletableFuture<Boolean> majority = new CompletableFuture<>();

		@Bean
		KvClient client(KvServer server) {
			try (KvClient writer = builder(server, "old").build()) {
				writer.put("secret-fingerprints/application", "0".repeat(32));
			}
			KvClient client = builder(server, "new").startAfter(this.majority).build();
			cards(client);
			return client;
		}

		private static KvClientBuilder builder(KvServer server, String secret) {
			return KvClient.builder(server.store())
				.requestTimeout(Duration.ofMinutes(1))
				.secrets(() -> List.of(secret + "0123456789".repeat(3)));
		}

		private static KvValues<String> cards(KvClient client) {
			return KvValues.of(client, "cards/", KvCodec.text()).encrypted();
		}

	}

}
