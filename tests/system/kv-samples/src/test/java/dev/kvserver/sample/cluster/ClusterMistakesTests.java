package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.Clock;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerHealthContributorAutoConfiguration;
import dev.kvserver.testing.Ports;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.FileSystemUtils;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Applications with a member of a cluster that is configured wrongly, and where its
 * developer finds the reason. The cluster consists of {@code a} and {@code b}.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("more-integration")
class ClusterMistakesTests {

	private final String network = Ports.reserveNetwork();

	private final List<ConfigurableApplicationContext> running = new ArrayList<>();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@AfterEach
	void close() {
		this.running.forEach(ConfigurableApplicationContext::close);
	}

	/** Starts a member at the address that all members know. */
	private ConfigurableApplicationContext start(String name, String... more) {
		return startAt(name.equals("a") ? 1 : 2, name, more);
	}

	/** Starts a member on one of several machines, which are numbered from 1. */
	private ConfigurableApplicationContext startAt(int machine, String name, String... more) {
		List<String> arguments = new ArrayList<>(
				List.of("--spring.config.name=none", "--kv.server.store.type=auto", "--kv.server.name=" + name,
						"--kv.cluster.members=a=http://%1$s1:2380,b=http://%1$s2:2380".formatted(this.network),
						"--kv.cluster.listen-addresses=" + this.network + machine + ":2380",
						"--kv.server.listen.addresses=127.0.0.1:0", "--kv.server.store.data-dir=" + data(machine)));
		arguments.addAll(List.of(more));
		ConfigurableApplicationContext started = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.run(arguments.toArray(String[]::new));
		this.running.add(started);
		return started;
	}

	private Path data(int machine) {
		return this.directory.resolve("machine" + machine);
	}

	private static Health health(ConfigurableApplicationContext member) {
		return requireNonNull(member.getBean("kvHealthContributor", HealthIndicator.class).health());
	}

	private static void awaitReason(ConfigurableApplicationContext member, String text) {
		await().until(() -> String.valueOf(health(member).getDetails().get("reason")).contains(text));
		assertThat(health(member).getStatus()).isEqualTo(Status.DOWN);
	}

	private static void awaitUp(ConfigurableApplicationContext member) {
		await().until(() -> health(member).getStatus().equals(Status.UP));
	}

	@Test
	void membersOfANewClusterWithDifferentTokensReportTheProperty(CapturedOutput output) {
		ConfigurableApplicationContext a = start("a");
		awaitReason(a, "Waiting for b at http://" + this.network + "2:2380");
		ConfigurableApplicationContext b = start("b", "--kv.server.store.name=other");
		awaitReason(a, "'kv.server.store.name'");
		awaitReason(b, "'kv.server.store.name'");
		await().until(() -> output.getOut()
			.contains("Waiting for b at http://" + this.network
					+ "2:2380 (cluster ID mismatch: set the same 'kv.server.store.name'"));
		b.close();
		b = start("b");
		awaitUp(a);
		awaitUp(b);
		assertThat(health(a).getDetails()).doesNotContainKey("reason");
	}

	@Test
	void memberWithAnotherTokenThanAnExistingClusterDoesNotStart(CapturedOutput output) throws IOException {
		ConfigurableApplicationContext a = start("a");
		ConfigurableApplicationContext b = start("b");
		// Members add their URLs when the cluster is complete.
		await().until(() -> a.getBean(KvServer.class)
			.status()
			.members()
			.stream()
			.allMatch((member) -> member.getClientURLsCount() > 0));
		b.close();
		FileSystemUtils.deleteRecursively(data(2));
		assertThatException().isThrownBy(() -> start("b", "--kv.server.store.name=other"));
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("'kv.server.store.name' (etcd: --initial-cluster-token) is 'other'")
			.contains("Set the token of the other members")
			.doesNotContain("\tat ");
	}

	@Test
	void secondMemberWithTheSameNameDoesNotStart(CapturedOutput output) {
		start("a");
		assertThatException().isThrownBy(() -> startAt(3, "a"));
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("another process already runs as member 'a' at http://" + this.network + "1:2380")
			.contains("Set 'kv.server.name'")
			.doesNotContain("\tat ");
	}

	@Test
	void secondMemberWithTheSameNameOnTheSameMachineDoesNotStart(CapturedOutput output) {
		start("a");
		assertThatException().isThrownBy(() -> start("a"));
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("Member 'a' cannot listen for other members")
			.contains("set 'kv.server.name'")
			.doesNotContain("\tat ");
	}

	@Test
	void memberIsDownWhenAnotherOneWithItsNameStartsLater(CapturedOutput output) {
		ConfigurableApplicationContext wrong = startAt(3, "a");
		start("a");
		awaitReason(wrong, "another process already runs as member 'a'");
		await().until(() -> output.getOut().contains("this member had to leave its cluster: another process already"));
	}

	/** The server is opened and fails before messages are logged. */
	@Test
	void memberThatFailsWhileConfigurationIsImportedDoesNotStart(CapturedOutput output) {
		CompletableFuture<@Nullable Object> wrong = CompletableFuture.supplyAsync(
				() -> startAt(3, "a", "--spring.config.import=optional:kv:", "--kv.client.request-timeout=1m"));
		await().until(() -> Files.exists(data(3).resolve("log/raft/vote")));
		start("a");
		assertThatException().isThrownBy(wrong::join);
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("another process already runs as member 'a'")
			.contains("Set 'kv.server.name'");
	}

	@Test
	void clockOfAnotherTimeIsReported(CapturedOutput output) {
		ConfigurableApplicationContext a = start("a");
		ConfigurableApplicationContext b = start("b", "--spring.main.sources=" + LateClock.class.getName());
		await().until(() -> output.getOut()
			.lines()
			.anyMatch((line) -> line.matches(
					".*The clock of this member is 3[56]\\d\\d s (ahead of|behind) the " + "clock of the leader.*")));
		awaitUp(a);
		awaitUp(b);
		assertThat(output.getOut())
			.contains((b.getBean(KvServer.class).status().leaderId() == b.getBean(KvServer.class).status().memberId())
					? "ahead of the clock" : "behind the clock");
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
			KvServerHealthContributorAutoConfiguration.class })
	static class Application {

	}

	/** The clock of a machine that is an hour late. */
	@Configuration(proxyBeanMethods = false)
	static class LateClock {

		@Bean
		Clock kvClock() {
			return new Clock() {

				@Override
				public long nanoTime() {
					return System.nanoTime();
				}

				@Override
				public Instant now() {
					return Instant.now().minusSeconds(3_600);
				}

			};
		}

	}

}
