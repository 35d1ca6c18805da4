package dev.kvserver.spring.boot.server.internal.actuator;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerTransportAutoConfiguration;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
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
				.containsEntry("revision", 1L)
				.containsOnlyKeys("leader", "revision", "dbSize");
		});
	}

	@Test
	void serverWithAnAlarmIsDown() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvServerTransportAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.run((context) -> {
				raiseAlarm(context.getBean(KvServer.class).port());
				Health health = context.getBean(KvServerHealthIndicator.class).health();
				assertThat(health.getStatus()).isEqualTo(Status.DOWN);
				assertThat(health.getDetails()).containsEntry("alarms", List.of("NOSPACE"));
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
		this.contextRunner.withPropertyValues("kv.server.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean("kvHealthContributor"));
	}

	@Test
	void indicatorIsMissingWithoutTheHealthClasses() {
		this.contextRunner.withClassLoader(new FilteredClassLoader(HealthContributor.class))
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean("kvHealthContributor"));
	}

	@Test
	void indicatorOfTheUserIsUsed() {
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

}
