package dev.kvserver.spring.boot.internal.discovery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvGrpcClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.testing.KeyLayoutPage;
import dev.kvserver.testing.Waiting;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.grpc.client.autoconfigure.CompositeChannelFactoryAutoConfiguration;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerServicesAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Registration of an application with random ports. */
class KvRegistrationTests {

	private static final Duration CALL_PAUSE = Duration.ofMillis(1);

	private final RemoteServer registry = new RemoteServer(null);

	private final KvClient client = KvClient.builder(this.registry.server().store()).build();

	private final BlockingQueue<KvEvent> changes = new LinkedBlockingQueue<>();

	@AfterEach
	void stop() {
		this.client.close();
		this.registry.close();
	}

	private void follow(String service) throws Exception {
		this.client.watch(KvWatchRequest.prefix(service + "/"), this.changes::addAll)
			.started()
			.get(30, TimeUnit.SECONDS);
	}

	private KvEvent next() throws InterruptedException {
		return requireNonNull(this.changes.poll(30, TimeUnit.SECONDS), "nothing has changed");
	}

	private ConfigurableApplicationContext run(WebApplicationType type, String... properties) {
		List<String> arguments = new ArrayList<>(List.of("--spring.application.name=orders", "--server.port=0",
				"--server.address=127.0.0.1", "--spring.grpc.server.port=0", "--spring.grpc.server.address=127.0.0.1",
				"--kv.server.mode=external", "--kv.client.endpoints=" + this.registry.endpoint(),
				"--kv.registration.enabled=true", "--kv.registration.drain-delay=0"));
		for (String property : properties) {
			String name = "--" + property.substring(0, property.indexOf('=') + 1);
			arguments.removeIf((argument) -> argument.startsWith(name));
			arguments.add("--" + property);
		}
		return new SpringApplicationBuilder(Application.class).web(type)
			.bannerMode(Banner.Mode.OFF)
			.logStartupInfo(false)
			.run(arguments.toArray(String[]::new));
	}

	@Test
	@Tag("integration")
	void webAndGrpcServerAreRegisteredWhenTheApplicationIsReady() throws Exception {
		follow("orders");
		follow("http/orders");
		try (ConfigurableApplicationContext context = run(WebApplicationType.SERVLET,
				"kv.registration.metadata.zone=a")) {
			assertThat(context.getBean(Application.class).seenByRunner).isEmpty();
			int grpc = context.getBean(GrpcServerLifecycle.class).getPort();
			assertThat(List.of(next().keyText(), next().keyText())).containsExactlyInAnyOrder(
					"orders/127.0.0.1:" + grpc,
					"http/orders/127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
			KeyLayoutPage.assertDescribes("Services", this.client.getAll("").stream().map(KvEntry::keyText).toList());
			assertThat(new KvServices(this.client).instances("orders"))
				.containsExactly(KvServiceInstance.of("127.0.0.1:" + grpc).withMetadata(Map.of("zone", "a")));
			AvailabilityChangeEvent.publish(context, new IllegalStateException("no database"),
					ReadinessState.REFUSING_TRAFFIC);
			assertThat(List.of(next().isDelete(), next().isDelete())).containsExactly(true, true);
			AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
			assertThat(List.of(next().isDelete(), next().isDelete())).containsExactly(false, false);
		}
		assertThat(List.of(next().isDelete(), next().isDelete())).containsExactly(true, true);
	}

	@Test
	void applicationContinuesToServeAfterItsRegistrationWasRemoved() throws Exception {
		follow("orders");
		ConfigurableApplicationContext context = run(WebApplicationType.NONE, "kv.registration.drain-delay=30m",
				"spring.grpc.client.channel.self.target=etcd:///orders");
		assertThat(next().isDelete()).isFalse();
		assertThat(NumberService.call(context.getBean(GrpcChannelFactory.class).createChannel("self"))).isEqualTo(7);
		Thread closing = new Thread(context::close);
		closing.start();
		assertThat(next().isDelete()).isTrue();
		AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
		assertThat(NumberService.call(context.getBean(GrpcChannelFactory.class).createChannel("self"))).isEqualTo(7);
		closing.interrupt();
		closing.join(30_000);
		assertThat(closing.isAlive()).isFalse();
		this.client.put("orders/last", "");
		assertThat(next().keyText()).isEqualTo("orders/last");
	}

	@Test
	void contextThatIsStoppedAndStartedAgainIsRegisteredAgain() throws Exception {
		follow("orders");
		try (ConfigurableApplicationContext context = run(WebApplicationType.NONE)) {
			assertThat(next().isDelete()).isFalse();
			context.stop();
			assertThat(next().isDelete()).isTrue();
			context.start();
			assertThat(next().isDelete()).isFalse();
		}
	}

	@Test
	@Tag("integration")
	void applicationIsRegisteredAgainAfterAnOutageThatIsLongerThanItsLease() throws Exception {
		follow("orders");
		try (ConfigurableApplicationContext context = run(WebApplicationType.NONE, "kv.registration.time-to-live=1s")) {
			assertThat(next().isDelete()).isFalse();
			this.registry.server().drain();
			this.registry.server().stopListening();
			assertThat(next().isDelete()).isTrue();
			this.registry.server().listen();
			assertThat(next().isDelete()).isFalse();
			assertThat(context.isRunning()).isTrue();
		}
	}

	@Test
	@Tag("integration")
	void rollingRestartFailsNoCall() throws Exception {
		Deque<ConfigurableApplicationContext> instances = new ArrayDeque<>();
		for (int i = 0; i < 3; i++) {
			instances.add(run(WebApplicationType.NONE, "kv.registration.drain-delay=2s"));
		}
		ManagedChannel channel = ManagedChannelBuilder.forTarget("etcd:///orders")
			.setNameResolverArg(KvServices.NAME_RESOLVER_ARG, new KvServices(this.client))
			.defaultLoadBalancingPolicy("round_robin")
			.usePlaintext()
			.build();
		AtomicBoolean ended = new AtomicBoolean();
		CompletableFuture<Long> calls = CompletableFuture.supplyAsync(() -> {
			long count = 0;
			while (!ended.get()) {
				NumberService.call(channel);
				count++;
				// Leaves the processor to the instances, which start meanwhile.
				Waiting.pause(CALL_PAUSE);
			}
			return count;
		});
		for (int i = 0; i < 3; i++) {
			instances.add(run(WebApplicationType.NONE, "kv.registration.drain-delay=2s"));
			instances.remove().close();
		}
		ended.set(true);
		assertThat(calls.get(30, TimeUnit.SECONDS)).isPositive();
		channel.shutdownNow();
		// Each waits for the drain delay.
		instances.stream()
			.map((instance) -> CompletableFuture.runAsync(instance::close))
			.toList()
			.forEach(CompletableFuture::join);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void applicationWithoutANameCannotBeRegistered(CapturedOutput output) {
		assertThatException().isThrownBy(() -> run(WebApplicationType.NONE, "spring.application.name=").close());
		assertThat(output).contains("kv.registration.service").contains("'spring.application.name'");
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ SslAutoConfiguration.class, KvClientAutoConfiguration.class,
			KvServiceAutoConfiguration.class, KvGrpcClientAutoConfiguration.class, GrpcClientAutoConfiguration.class,
			CompositeChannelFactoryAutoConfiguration.class, GrpcServerAutoConfiguration.class,
			GrpcServerServicesAutoConfiguration.class, TomcatServletWebServerAutoConfiguration.class })
	static class Application {

		private final List<KvServiceInstance> seenByRunner = new ArrayList<>();

		@Bean
		BindableService numberService() {
			return new NumberService(7, null);
		}

		@Bean
		ApplicationRunner runner(KvServices services) {
			return (arguments) -> this.seenByRunner.addAll(services.instances("orders"));
		}

	}

}
