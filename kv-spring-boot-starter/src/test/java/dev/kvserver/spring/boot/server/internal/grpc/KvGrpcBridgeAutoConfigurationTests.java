package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;

import dev.kvserver.server.KvGrpcServices;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvGrpcBridgeAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerTransportAutoConfiguration;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerServicesAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.health.GrpcServerHealthAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The services on Spring Boot's gRPC server, and next to it. */
@Timeout(120)
class KvGrpcBridgeAutoConfigurationTests {

	private static final String EXPOSE = "kv.server.grpc.expose-on-application-server=true";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(KvServerAutoConfiguration.class, KvServerTransportAutoConfiguration.class,
						KvGrpcBridgeAutoConfiguration.class, HealthContributorRegistryAutoConfiguration.class,
						SslAutoConfiguration.class, GrpcServerAutoConfiguration.class,
						GrpcServerServicesAutoConfiguration.class, GrpcServerHealthAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "spring.grpc.server.port=0",
				"spring.grpc.server.shutdown.grace-period=30m");

	@Test
	void noOtherServerIsStartedByDefault() {
		this.contextRunner.run((context) -> assertThat(context).hasNotFailed()
			.doesNotHaveBean(BindableService.class)
			.doesNotHaveBean(GrpcServerFactory.class)
			.doesNotHaveBean(KvGrpcServices.class));
	}

	@Test
	void serverAndServicesOfTheUserAreUntouchedByDefault() {
		this.contextRunner.withUserConfiguration(OwnService.class).run((context) -> {
			assertThat(context).hasSingleBean(BindableServiceOfTheUser.class).hasSingleBean(GrpcServerLifecycle.class);
			int port = context.getBean(GrpcServerLifecycle.class).getPort();
			assertThat(port).isNotEqualTo(context.getBean(KvServer.class).port());
			try (GrpcClient client = new GrpcClient(port)) {
				assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> client.get("a"))
					.satisfies((ex) -> assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED));
			}
		});
	}

	@Test
	void sameDataIsServedOnBothPorts() {
		this.contextRunner.withPropertyValues(EXPOSE).withUserConfiguration(OwnService.class).run((context) -> {
			int port = context.getBean(GrpcServerLifecycle.class).getPort();
			try (GrpcClient there = new GrpcClient(port);
					GrpcClient here = new GrpcClient(context.getBean(KvServer.class).port())) {
				GrpcClient.OpenWatch watch = there.watch("a");
				here.put("a", "1");
				there.put("a", "2");
				assertThat(watch.eventValues(2)).containsExactly("1", "2");
				assertThat(there.get("a")).isEqualTo("2");
			}
		});
	}

	@Test
	void openWatchDoesNotDelayTheStopAndCanBeReopenedAfterARestart() {
		this.contextRunner.withPropertyValues(EXPOSE).run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(GrpcServerLifecycle.class).getPort())) {
				client.watch("a");
				// Would take longer than the timeout of the test with the grace period.
				context.getSourceApplicationContext().stop();
			}
			context.getSourceApplicationContext().start();
			try (GrpcClient client = new GrpcClient(context.getBean(GrpcServerLifecycle.class).getPort())) {
				GrpcClient.OpenWatch watch = client.watch("a");
				client.put("a", "1");
				assertThat(watch.eventValues(1)).containsExactly("1");
			}
		});
	}

	@Test
	void servicesAreServedInProcess() {
		this.contextRunner.withPropertyValues(EXPOSE, "spring.grpc.server.inprocess.name=kv-bridge").run((context) -> {
			ManagedChannel channel = InProcessChannelBuilder.forName("kv-bridge").build();
			try (GrpcClient client = new GrpcClient(channel)) {
				GrpcClient.OpenWatch watch = client.watch("a");
				for (int i = 0; i < 20; i++) {
					client.put("a", String.valueOf(i));
				}
				assertThat(watch.eventValues(20)).startsWith("0").endsWith("19");
			}
		});
	}

	@Test
	void electionAndLockServicesCanBeDisabled() {
		this.contextRunner
			.withPropertyValues(EXPOSE, "kv.server.election.enabled=false", "kv.server.lock.enabled=false")
			.run((context) -> assertThat(
					names(context.getBeansOfType(BindableService.class).values().stream().toList()))
				.contains("etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease", "etcdserverpb.Auth",
						"etcdserverpb.Maintenance", "etcdserverpb.Cluster")
				.doesNotContain("v3electionpb.Election", "v3lockpb.Lock"));
	}

	@Test
	void servicesNeedAServer() {
		this.contextRunner.withPropertyValues(EXPOSE, "kv.server.mode=external")
			.run((context) -> assertThat(context).doesNotHaveBean(KvGrpcServices.class));
	}

	@Test
	void servicesOfTheUserAreTaken() {
		this.contextRunner.withPropertyValues(EXPOSE)
			.withUserConfiguration(OwnServices.class)
			.run((context) -> assertThat(context).hasSingleBean(KvGrpcServices.class).hasBean("ownServices"));
	}

	private static List<String> names(List<BindableService> services) {
		return services.stream().map((service) -> service.bindService().getServiceDescriptor().getName()).toList();
	}

	/** A service without methods. */
	static final class BindableServiceOfTheUser implements BindableService {

		@Override
		public ServerServiceDefinition bindService() {
			return ServerServiceDefinition.builder("app.Own").build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnService {

		@Bean
		BindableServiceOfTheUser ownService() {
			return new BindableServiceOfTheUser();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnServices {

		@Bean
		KvGrpcServices ownServices(KvServer server) {
			return server.grpcServices(List.of(), null);
		}

	}

}
