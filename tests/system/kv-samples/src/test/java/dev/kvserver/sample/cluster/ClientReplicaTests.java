package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.KvClusterLeaderEvent;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvInfoContributorAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerMetricsAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvReport;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerEndpoint;
import dev.kvserver.spring.config.autoconfigure.KvConfigAutoConfiguration;
import dev.kvserver.testing.Ports;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Applications without a data directory that use the cluster of the member {@code a}. */
@ExtendWith(OutputCaptureExtension.class)
class ClientReplicaTests {

	private static final String KEY = "config/application/greeting";

	private static final String READER = "--spring.main.sources=" + Reader.class.getName();

	private final String address = Ports.reserveNetwork() + 1;

	private final List<ConfigurableApplicationContext> running = new CopyOnWriteArrayList<>();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@AfterEach
	void close() {
		this.running.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	@Tag("integration")
	void clientsWaitForALateMemberAndDescribeItsCluster(CapturedOutput output) throws Exception {
		try (ConfigurableApplicationContext first = startMember()) {
			first.getBean(KvClient.class).put(KEY, "hello");
		}
		// With this election timeout, the server itself gives a request up after 6 s.
		CompletableFuture<ConfigurableApplicationContext> reading = startLater("reader", READER,
				"--kv.cluster.election-timeout=500ms");
		await()
			.until(() -> reading.isDone() || output.getOut().contains("instance 'reader', which forwards its calls"));
		CompletableFuture<ConfigurableApplicationContext> importing = startLater("b", "--spring.config.import=kv:",
				"--kv.config.allow=greeting", "--kv.client.request-timeout=1s");
		await().until(() -> importing.isDone() || output.getErr().contains("Waiting for the KV cluster"));
		assertThat(output.getErr()).contains("of 600 s, 'kv.cluster.start-timeout'", this.address + ":2380");
		ConfigurableApplicationContext member = startMember();
		assertThat(reading.join().getBean(Reader.class).entry.text()).isEqualTo("hello");
		ConfigurableApplicationContext client = importing.join();
		assertThat(client.getEnvironment().getProperty("greeting")).isEqualTo("hello");

		String leader = Long.toHexString(member.getBean(KvServer.class).status().memberId());
		await().ignoreExceptions().untilAsserted(() -> assertClusterIsShown(client, "client", leader));
		await().ignoreExceptions().untilAsserted(() -> assertClusterIsShown(member, "voter", leader));
		assertClientHasNoData(client, member.getBean(KvServer.class).status().clusterId());
		member.close();
		await().untilAsserted(() -> assertOutageIsShown(client));
	}

	private static void assertClusterIsShown(ConfigurableApplicationContext replica, String role, String leader)
			throws InterruptedException {
		Health health = health(replica);
		assertThat(health.getStatus()).isEqualTo(Status.UP);
		assertThat(health.getDetails())
			.containsAllEntriesOf(Map.of("role", role, "leader", leader, "failuresTolerated", 0));
		KvReport report = replica.getBean(KvServerEndpoint.class).kv();
		assertThat(report.status().up()).isTrue();
		assertThat(report.memory().shares()).extracting(KvMemoryStatus.Share::name).contains("responses", "peer-open");
		assertThat(report.cluster()).isEqualTo(new KvReport.Cluster(role, 0, true, List.of()));
		assertThat(report.members()).singleElement().satisfies((member) -> {
			assertThat(member.name()).isEqualTo("a");
			assertThat(member.leader()).isTrue();
			assertThat(member.healthy()).isTrue();
			assertThat(member.revision()).isGreaterThan(1);
		});
		assertThat(gauge(replica, "kv.cluster.failures.tolerated")).isZero();
		assertThat(gauge(replica, "kv.leader")).isOne();
		assertThat(replica.getBean(Application.class).leader)
			.isEqualTo(KvClusterLeaderEvent.of(Long.parseUnsignedLong(leader, 16), "a", role.equals("voter")));
	}

	private void assertClientHasNoData(ConfigurableApplicationContext client, long clusterId) {
		Info.Builder info = new Info.Builder();
		client.getBean(InfoContributor.class).contribute(info);
		assertThat(info.build().get("kv")).isEqualTo(Map.of("version",
				client.getBean(KvServer.class).options().version(), "clusterId", Long.toHexString(clusterId)));
		assertThatIllegalStateException()
			.isThrownBy(() -> client.getBean(KvServer.class).saveSnapshot(this.directory.resolve("client.db")))
			.withMessageContaining("This instance is not a member");
	}

	private static void assertOutageIsShown(ConfigurableApplicationContext client) throws InterruptedException {
		Health health = health(client);
		assertThat(health.getStatus()).isEqualTo(Status.DOWN);
		assertThat(health.getDetails()).containsEntry("failuresTolerated", -1).containsKeys("reason", "warnings");
		KvReport report = client.getBean(KvServerEndpoint.class).kv();
		assertThat(report.status().up()).isFalse();
		assertThat(requireNonNull(report.cluster()).warnings()).isNotEmpty();
		assertThat(gauge(client, "kv.cluster.failures.tolerated")).isEqualTo(-1);
		assertThat(gauge(client, "kv.leader")).isZero();
		assertThat(client.getBean(Application.class).leader).isEqualTo(KvClusterLeaderEvent.of(0, "", false));
	}

	@Test
	@Tag("more-integration")
	void forwardedCallsAreMeasured() throws Exception {
		startMember();
		ConfigurableApplicationContext client = start("b", "--kv.server.http.metrics-level=extensive");
		client.getBean(KvClient.class).put(KEY, "hello");
		URI range = URI.create("http://127.0.0.1:" + client.getBean(KvServer.class).port() + "/v3/kv/range");
		HttpRequest request = HttpRequest.newBuilder(range)
			.POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
			.build();
		assertThat(HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
			.isEqualTo(200);
		MeterRegistry meters = client.getBean(MeterRegistry.class);
		await().ignoreExceptions().untilAsserted(() -> {
			assertThat(meters.get("kv.grpc.calls.duration").tag("method", "Range").timer().count()).isOne();
			assertThat(meters.get("kv.grpc.calls.started").tag("method", "Range").functionCounter().count()).isOne();
		});
		assertThat(meters.find("kv.store.keys").meters()).isEmpty();
	}

	/** The import only knows a single server, since Spring Boot reads that file later. */
	@Test
	@Tag("more-integration")
	void snapshotIsRestoredForTheClusterOfAProfile() throws IOException {
		Path snapshot = this.directory.resolve("backup.db");
		try (KvServer lost = KvServer.open(KvServerOptions.builder().build())) {
			lost.store().put(KEY, ByteString.copyFromUtf8("hello"), Duration.ofSeconds(30));
			lost.saveSnapshot(snapshot);
		}
		Files.writeString(this.directory.resolve("application.properties"),
				"spring.config.import=kv:\nkv.config.allow=greeting");
		Files.writeString(this.directory.resolve("application-prod.properties"), """
				kv.server.name=a
				kv.cluster.members=a=http://%1$s:2380,b=http://%1$s:2381
				""".formatted(this.address));
		Path data = this.directory.resolve("data");
		this.running.add(new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.profiles("prod")
			.run("--spring.config.location=file:" + this.directory + "/", "--kv.server.store.type=auto",
					"--kv.server.store.data-dir=" + data, "--kv.server.store.restore-from=" + snapshot,
					"--kv.server.listen.addresses=127.0.0.1:0"));
		assertThat(this.running.get(0).getEnvironment().getProperty("greeting")).isEqualTo("hello");
		assertThat(this.running.get(0).getBean(KvServer.class).status().members()).hasSize(2);
	}

	@Test
	@Tag("more-integration")
	void requestOfABeanFailsAfterTheStartTimeout() {
		assertThatException()
			.isThrownBy(
					() -> start("b", READER, "--kv.cluster.start-timeout=100ms", "--kv.client.request-timeout=50ms"))
			.havingRootCause()
			.isInstanceOfAny(KvTimeoutException.class, KvOutageException.class);
	}

	@Test
	@Tag("more-integration")
	void requestsOfARunningApplicationDoNotWait() {
		KvClient client = start("b", "--kv.client.request-timeout=50ms").getBean(KvClient.class);
		await().until(client.getAsync(KEY)::isCompletedExceptionally);
	}

	private static Health health(ConfigurableApplicationContext replica) {
		return requireNonNull(replica.getBean("kvHealthContributor", HealthIndicator.class).health());
	}

	private static double gauge(ConfigurableApplicationContext replica, String name) {
		return replica.getBean(MeterRegistry.class).get(name).gauge().value();
	}

	private ConfigurableApplicationContext startMember() {
		return start("a", "--kv.server.store.data-dir=" + this.directory);
	}

	private CompletableFuture<ConfigurableApplicationContext> startLater(String name, String... more) {
		return CompletableFuture.supplyAsync(() -> start(name, more), (task) -> new Thread(task, name).start());
	}

	private ConfigurableApplicationContext start(String name, String... more) {
		List<String> arguments = new ArrayList<>(
				List.of("--spring.config.name=none", "--kv.server.store.type=auto", "--kv.server.name=" + name,
						"--kv.cluster.members=a=http://" + this.address + ":2380", "--kv.cluster.size=1",
						"--kv.server.listen.addresses=127.0.0.1:0", "--management.endpoints.web.exposure.include=*"));
		arguments.addAll(List.of(more));
		ConfigurableApplicationContext started = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.properties("kv.client.request-timeout=1m")
			.run(arguments.toArray(String[]::new));
		this.running.add(started);
		return started;
	}

	/** Not a component, so that the sample application does not find it. */
	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
			KvClientAutoConfiguration.class, KvConfigAutoConfiguration.class,
			KvServerHealthContributorAutoConfiguration.class, KvInfoContributorAutoConfiguration.class,
			KvServerEndpointAutoConfiguration.class, MetricsAutoConfiguration.class,
			KvServerMetricsAutoConfiguration.class })
	static class Application {

		private volatile KvClusterLeaderEvent leader = KvClusterLeaderEvent.of(-1, "", false);

		@Bean
		SimpleMeterRegistry registry() {
			return new SimpleMeterRegistry();
		}

		@EventListener
		void leaderChanged(KvClusterLeaderEvent event) {
			this.leader = event;
		}

	}

	/** Uses the store while the application starts. */
	static class Reader {

		private final KvEntry entry;

		Reader(KvClient client) {
			this.entry = requireNonNull(client.get(KEY));
		}

	}

}
