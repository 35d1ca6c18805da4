package dev.kvserver.spring.boot.server.internal.grpc;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvReport;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerEndpoint;
import dev.kvserver.testing.Pings;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerServicesAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.health.GrpcServerHealthAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.service.GrpcService;
import org.springframework.grpc.server.service.GrpcServiceConfigurer;
import org.springframework.grpc.server.service.GrpcServiceDiscoverer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The services on Spring Boot's gRPC server, and next to it. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class KvApplicationGrpcServerAutoConfigurationTests {

	private static final String EXPOSE = "kv.server.grpc.expose-on-application-server=true";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvApplicationGrpcServerAutoConfiguration.class, HealthContributorRegistryAutoConfiguration.class,
				SslAutoConfiguration.class, GrpcServerAutoConfiguration.class,
				GrpcServerServicesAutoConfiguration.class, GrpcServerHealthAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "spring.grpc.server.address=127.0.0.1",
				"spring.grpc.server.port=0", "spring.grpc.server.shutdown.grace-period=30m");

	@Test
	void servicesAreOfferedButAreNoBeansByDefault() {
		this.contextRunner.run((context) -> {
			assertThat(context).doesNotHaveBean(GrpcServerFactory.class).doesNotHaveBean(BindableService.class);
			KvGrpcServices services = context.getBean(KvGrpcServices.class);
			assertThat(names(List.of(services.kv(), services.watch(), services.lease(), services.auth(),
					services.cluster(), services.maintenance(), services.election(), services.lock())))
				.containsExactly("etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease", "etcdserverpb.Auth",
						"etcdserverpb.Cluster", "etcdserverpb.Maintenance", "v3electionpb.Election", "v3lockpb.Lock")
				.isEqualTo(names(services.all()));
		});
	}

	@Test
	void serverWithoutAnAddressNeedsAuthentication() {
		ApplicationContextRunner everywhere = this.contextRunner.withPropertyValues(EXPOSE,
				"spring.grpc.server.address=");
		everywhere.run((context) -> assertThat(context).getFailure()
			.hasMessageContainingAll("all interfaces", "'spring.grpc.server.address=localhost'"));
		everywhere.withPropertyValues("spring.grpc.server.address=localhost")
			.run((context) -> assertThat(context).hasNotFailed());
		everywhere.withPropertyValues("kv.server.auth.enabled=true", "kv.server.auth.users.root.roles=root")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void disabledServiceIsNotOffered() {
		this.contextRunner.withPropertyValues("kv.server.lock.enabled=false").run((context) -> {
			KvGrpcServices services = context.getBean(KvGrpcServices.class);
			assertThat(names(services.all())).contains("v3electionpb.Election").doesNotContain("v3lockpb.Lock");
			assertThatThrownBy(services::lock).hasMessageContaining("'kv.server.lock.enabled'");
		});
	}

	@Test
	void serverThatCollectsAllBeansDoesNotServeTheStore() {
		this.contextRunner.withUserConfiguration(CollectingServer.class, OwnService.class).run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(Server.class).getPort())) {
				assertThatThrownBy(() -> client.get("a")).hasMessageStartingWith("UNIMPLEMENTED");
			}
		});
	}

	@Test
	void exposedBeansKeepTheGlobalInterceptorsOnAServerThatCollectsThem() {
		this.contextRunner.withPropertyValues(EXPOSE)
			.withUserConfiguration(CollectingServer.class, CountedCalls.class)
			.run((context) -> assertInterceptedOnce(context, context.getBean(Server.class).getPort()));
	}

	@Test
	void exposedBeansKeepTheGlobalInterceptorsInAChildContext() {
		this.contextRunner.withPropertyValues(EXPOSE, "spring.grpc.server.enabled=false")
			.withUserConfiguration(CountedCalls.class)
			.run((parent) -> {
				try (ConfigurableApplicationContext child = new SpringApplicationBuilder(OnlyGrpc.class)
					.parent(parent.getSourceApplicationContext())
					.web(WebApplicationType.NONE)
					.run("--spring.grpc.server.enabled=true")) {
					assertInterceptedOnce(parent, port(child));
				}
			});
	}

	@Test
	void offeredServiceAsAnExposedBeanPassesTheGlobalInterceptorsOnce() {
		this.contextRunner.withPropertyValues(EXPOSE)
			.withUserConfiguration(OnlyKeys.class, CountedCalls.class)
			.run((context) -> assertInterceptedOnce(context, port(context)));
	}

	@Test
	void exposedBeansKeepTheGlobalInterceptorsWithAConfigurerThatAppliesNone() {
		this.contextRunner.withPropertyValues(EXPOSE)
			.withBean(GrpcServiceConfigurer.class, () -> (spec, factory) -> spec.service().bindService())
			.withUserConfiguration(CountedCalls.class)
			.run((context) -> assertInterceptedOnce(context, port(context)));
	}

	@Test
	void serviceBringsItsInterceptorsAndGuardsToAnyServer() {
		this.contextRunner.withUserConfiguration(HandMadeServer.class, CountedCalls.class)
			.withBean(KvGuard.class, () -> (effect) -> effect.isWithin("open/"))
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(context.getBean(Server.class).getPort())) {
					client.put("open/a", "1");
					assertThatThrownBy(() -> client.put("a", "1")).hasMessageEndingWith("permission denied");
					assertThat(context.getBean(CountedCalls.class).calls).hasValue(2);
					assertThatThrownBy(client::clientUrls).hasMessageStartingWith("UNIMPLEMENTED");
				}
			});
	}

	@Test
	void serviceBringsItsLoginsToAnyServer() {
		this.contextRunner.withUserConfiguration(HandMadeServer.class)
			.withPropertyValues("kv.server.auth.enabled=true", "kv.server.auth.bcrypt-cost=4",
					"kv.server.auth.users.root.password=secret", "kv.server.auth.users.root.roles=root")
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(context.getBean(Server.class).getPort())) {
					assertThatThrownBy(() -> client.get("a")).hasMessageEndingWith("user name is empty");
				}
			});
	}

	@Test
	void globalInterceptorSeesEachCallOnce() {
		this.contextRunner.withPropertyValues(EXPOSE)
			.withUserConfiguration(CountedCalls.class)
			.run((context) -> assertInterceptedOnce(context, port(context)));
	}

	private static void assertInterceptedOnce(ApplicationContext context, int port) {
		try (GrpcClient client = new GrpcClient(port)) {
			client.put("a", "1");
		}
		assertThat(context.getBean(CountedCalls.class).calls).hasValue(1);
	}

	@Test
	void eachAddressIsNamedEverywhere(CapturedOutput output) {
		this.contextRunner.withPropertyValues(EXPOSE, "management.endpoints.web.exposure.include=kv")
			.withConfiguration(AutoConfigurations.of(KvServerEndpointAutoConfiguration.class))
			.run((context) -> {
				int ownPort = context.getBean(KvServer.class).port();
				String own = "127.0.0.1:" + ownPort;
				String other = "127.0.0.1:" + port(context);
				assertThat(output).containsOnlyOnce("KV server started")
					.contains(
							"on " + own + " (grpc+http, insecure), " + other + " (Spring Boot's gRPC server, insecure)")
					.doesNotContain(" WARN ");
				assertThat(context.getBean(KvServerEndpoint.class).kv().addresses())
					.extracting(KvReport.Address::address)
					.containsExactly(own, other);
				for (int port : List.of(ownPort, port(context))) {
					try (GrpcClient client = new GrpcClient(port)) {
						assertThat(client.clientUrls()).containsExactly("http://" + own, "http://" + other);
					}
				}
			});
	}

	@Test
	void serverOnAllInterfacesGetsTheWarningOfTheClientPort(CapturedOutput output) {
		this.contextRunner
			.withPropertyValues(EXPOSE, "kv.server.listen.enabled=false", "spring.grpc.server.address=0.0.0.0")
			.run((context) -> assertThat(output).contains("KV server started on *:" + port(context) + " (Spring",
					"from other machines on *:" + port(context) + " without encryption"));
	}

	@Test
	void advertisedUrlsAreTheWholeList() {
		this.contextRunner.withPropertyValues(EXPOSE, "kv.server.listen.advertise=https://kv.example:443")
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(port(context))) {
					assertThat(client.clientUrls()).containsExactly("https://kv.example:443");
				}
			});
	}

	@Test
	void keepaliveBeanSuppliesThePermittedPings() {
		permittingAllPings().withPropertyValues(EXPOSE)
			.run((context) -> assertThat(Pings.answerOf(port(context))).isEqualTo("all are acknowledged"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.grpc.server.keepalive.permit.time=5m",
			"spring.grpc.server.keepalive.permit.without-calls=false",
			"kv.server.grpc.expose-on-application-server=false" })
	void settingsOfTheApplicationWinOverTheKeepaliveBean(String setting) {
		permittingAllPings().withPropertyValues(EXPOSE, setting)
			.withUserConfiguration(OwnService.class)
			.run((context) -> assertThat(Pings.answerOf(port(context))).endsWith("too_many_pings"));
	}

	@Test
	void customizerWinsOverTheKeepaliveBean() {
		ServerBuilderCustomizer<NettyServerBuilder> strict = (builder) -> builder.permitKeepAliveWithoutCalls(false);
		permittingAllPings().withPropertyValues(EXPOSE)
			.withBean(ServerBuilderCustomizer.class, () -> strict)
			.run((context) -> assertThat(Pings.answerOf(port(context))).endsWith("too_many_pings"));
	}

	private ApplicationContextRunner permittingAllPings() {
		return this.contextRunner.withBean(KeepaliveOptions.class,
				() -> KeepaliveOptions.builder().permitTime(Duration.ZERO).build());
	}

	@Test
	void settingsOfAServerThatIsOffAreReportedOnce(CapturedOutput output) {
		this.contextRunner.withPropertyValues("kv.server.listen.enabled=false", "kv.server.http.gateway=false")
			.run((context) -> assertThat(output).containsOnlyOnce("'spring.grpc.server.port'")
				.contains("have no effect now, since Spring Boot's gRPC server is off",
						"'kv.server.http.gateway', 'kv.server.listen.addresses' have no effect now"));
	}

	@Test
	void exposingWithoutAServerIsReported(CapturedOutput output) {
		this.contextRunner.withPropertyValues(EXPOSE, "spring.grpc.server.factory.enabled=false")
			.run((context) -> assertThat(output).containsOnlyOnce("expose-on-application-server' is set, but no"));
	}

	@Test
	void requestSizeAboveTheLimitOfTheServerIsReported(CapturedOutput output) {
		this.contextRunner.withPropertyValues(EXPOSE, "kv.server.grpc.max-request-size=5MB")
			.run((context) -> assertThat(output).containsOnlyOnce("max-request-size' has no effect on Spring Boot's"));
	}

	@Test
	void childContextDoesNotServeTheStoreOfItsParent() {
		this.contextRunner.run((parent) -> {
			try (ConfigurableApplicationContext child = new SpringApplicationBuilder(OwnService.class, OnlyGrpc.class)
				.parent(parent.getSourceApplicationContext())
				.web(WebApplicationType.NONE)
				.run()) {
				assertNoStore(child);
			}
		});
	}

	private static void assertNoStore(ApplicationContext context) {
		try (GrpcClient client = new GrpcClient(port(context))) {
			assertThatThrownBy(() -> client.get("a")).hasMessageStartingWith("UNIMPLEMENTED");
		}
	}

	private static NettyServerBuilder onLoopback() {
		return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
	}

	private static int port(ApplicationContext context) {
		return context.getBean(GrpcServerLifecycle.class).getPort();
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
			.run((context) -> assertThat(context).doesNotHaveBean(BindableService.class));
	}

	@Test
	void customServicesAreUsed() {
		this.contextRunner.withPropertyValues(EXPOSE)
			.withBean("kvClusterService", BindableServiceOfTheUser.class, BindableServiceOfTheUser::new)
			.run((context) -> assertThat(context.getBean(GrpcServiceDiscoverer.class).listServiceNames())
				.contains("app.Own", "etcdserverpb.KV")
				.doesNotContain("etcdserverpb.Cluster"));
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
	static class HandMadeServer {

		@Bean(initMethod = "start", destroyMethod = "shutdownNow")
		Server server(KvGrpcServices services) {
			return onLoopback().addService(services.kv()).build();
		}

	}

	@ImportAutoConfiguration(GrpcServerAutoConfiguration.class)
	static class OnlyGrpc {

	}

	@Configuration(proxyBeanMethods = false)
	static class CollectingServer {

		@Bean(initMethod = "start", destroyMethod = "shutdownNow")
		Server server(ApplicationContext context) {
			NettyServerBuilder builder = onLoopback();
			context.getBeansOfType(BindableService.class).values().forEach(builder::addService);
			return builder.build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OnlyKeys {

		@GrpcService
		BindableService kvKvService(KvGrpcServices services) {
			return services.kv();
		}

	}

	@GlobalServerInterceptor
	static class CountedCalls implements ServerInterceptor {

		private final AtomicInteger calls = new AtomicInteger();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.calls.incrementAndGet();
			return next.startCall(call, headers);
		}

	}

}
