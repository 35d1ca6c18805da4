package dev.kvserver.spring.boot.test;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvListener;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Nothing here polls. Set {@code -Dkv.repetitions} to repeat the tests more often. */
@SpringBootTest(classes = RecoveryTests.Application.class,
		properties = { "spring.config.import=kv:", "kv.config.allow=limit,limits", "kv.config.settle-time=1h" })
class RecoveryTests {

	private static final int REPETITIONS = Integer.getInteger("kv.repetitions", 3);

	@Target(ElementType.METHOD)
	@Retention(RetentionPolicy.RUNTIME)
	@ParameterizedTest
	@MethodSource("dev.kvserver.spring.boot.test.RecoveryTests#repetitions")
	@interface Repeated {

	}

	static Stream<Arguments> repetitions() {
		return Stream.generate(() -> Arguments.of()).limit(REPETITIONS);
	}

	@Repeated
	void leadsAfterTheContextHasStartedOrRestarted(@Autowired Job job,
			@Autowired ConfigurableApplicationContext context) {
		assertThat(job.run()).isPresent();
		context.pause();
		context.restart();
	}

	@Nested
	@AutoConfigureTestKv
	class SingleServer {

		@Autowired
		private TestKv kv;

		@Autowired
		private Job job;

		private void assertRecovered() {
			assertThat(this.job.run()).isPresent();
			assertThat(this.kv.dump().keySet()).hasSize(2)
				.anyMatch((key) -> key.startsWith("leaders/job/"))
				.anyMatch((key) -> key.contains("orders/"));
		}

		@Repeated
		void leadsAndIsRegistered() {
			assertRecovered();
			this.kv.reset();
			assertRecovered();
			this.kv.advance(Duration.ofHours(1));
			assertRecovered();
			// The client gives up its leases, while the server still has them.
			this.kv.advance(Duration.ofMillis(9_500));
			assertRecovered();
			// The leases end between two ticks of the server.
			this.kv.advance(Duration.ofSeconds(10).plusNanos(10));
			assertRecovered();
			this.kv.dump().keySet().forEach(this.kv::killSession);
			assertRecovered();
		}

		@Repeated
		@ExtendWith(OutputCaptureExtension.class)
		void waitsBehindAnotherLeader(CapturedOutput output) {
			long lease = this.kv.grantLease(Duration.ofDays(1));
			this.kv.put("leaders/job/1", "other", lease);
			this.kv.advance(Duration.ofHours(1));
			assertThat(this.job.run()).isEmpty();
			assertThat(output).doesNotContain("KvElection of the application has not recovered");
			this.kv.expireLease(lease);
			assertRecovered();
		}

		@Repeated
		void listenersAndConfigurationAreCurrent(@Autowired Environment environment,
				@Autowired Application application) {
			this.kv.dropStreams();
			this.kv.put("config/application/limit", "7", this.kv.grantLease(Duration.ofMinutes(1)));
			this.kv.advance(Duration.ZERO);
			assertThat(environment.getProperty("limit")).isEqualTo("7");
			assertThat(application.configured).isTrue();
			this.kv.advance(Duration.ofHours(1));
			assertThat(environment.getProperty("limit")).isNull();
			assertThat(application.configured).isFalse();
		}

		@Test
		@Tag("integration")
		void leadsAfterAnOutage() {
			TestKv.Outage outage = this.kv.noSpace();
			this.kv.advance(Duration.ofHours(1));
			await("a leader from the reserve").until(() -> this.job.run().isPresent());
			outage.close();
			assertRecovered();
		}

	}

	@Nested
	@AutoConfigureTestKv(members = 3)
	@DirtiesContext
	@Tag("integration")
	class Cluster {

		@Test
		void leadsAfterResetsAndARestart(@Autowired KvTestCluster cluster, @Autowired Job job) {
			for (int i = 0; i < REPETITIONS; i++) {
				cluster.reset();
				assertThat(job.run()).isPresent();
			}
			cluster.stop(0);
			cluster.stop(1);
			cluster.restart(0);
			assertThat(job.run()).isPresent();
		}

	}

	static class Job {

		@KvLeaderOnly("job")
		public Optional<String> run() {
			return Optional.of("done");
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Job.class)
	static class Application {

		private volatile boolean configured;

		@KvListener(prefix = "config/")
		void changed(KvEvent event) {
			this.configured = !event.isDelete();
		}

		@Bean
		KvRegistration orders(KvClient client) {
			return new KvServices(client).register("orders", KvServiceInstance.of("localhost:8080"));
		}

	}

}
