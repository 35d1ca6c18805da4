package dev.kvserver.spring.boot.autoconfigure.metrics;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvLockListener;
import dev.kvserver.client.KvLocks;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.MetricFamily;
import dev.kvserver.spring.boot.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServerTransportAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.client.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.coordination.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class KvMetricsAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvMetricsAutoConfiguration.class));

	@Test
	void everyMeterHasAMetricOfItsType() {
		this.contextRunner.withBean(SimpleMeterRegistry.class).run((context) -> {
			KvServer server = context.getBean(KvServer.class);
			for (KvMeter meter : KvMeter.values()) {
				MetricFamily family = requireNonNull(server.metric(meter.family()), meter.family());
				assertThat(family.type().name()).as(meter.family())
					.isIn((meter.kind() == KvMeter.Kind.TIMER) ? List.of("HISTOGRAM", "SUMMARY")
							: List.of("GAUGE", "COUNTER"));
			}
		});
	}

	@Test
	void metersHaveTheValuesOfTheServerUntilItIsClosed() {
		this.contextRunner.withBean(SimpleMeterRegistry.class).run((context) -> {
			MeterRegistry registry = context.getBean(MeterRegistry.class);
			context.getBean(KvMeterBinder.class).bindTo(registry);
			KvServer server = context.getBean(KvServer.class);
			server.store().put("a", ByteString.EMPTY, Duration.ofSeconds(30));
			assertThat(registry.get("kv.store.puts").functionCounter().count()).isOne();
			assertThat(registry.get("kv.store.revision").gauge().value()).isEqualTo(2);
			assertThat(registry.get("kv.leader").gauge().value()).isOne();
			assertThat(registry.find("kv.grpc.calls.started").tag("method", "Range").functionCounter()).isNotNull();
			server.close();
			assertThat(registry.get("kv.store.revision").gauge().value()).isNaN();
		});
	}

	@Test
	void locksAndLeadersAreMeasured(CapturedOutput output) {
		this.contextRunner
			.withConfiguration(
					AutoConfigurations.of(KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class))
			.withBean(SimpleMeterRegistry.class)
			.withBean(Job.class)
			.withBean("other", KvLockListener.class, () -> new KvLockListener() {
			})
			.withPropertyValues("kv.server.mode=standalone")
			.run((context) -> {
				MeterRegistry registry = context.getBean(MeterRegistry.class);
				context.getBean(KvLocks.class).tryAcquire("import");
				context.getBean(KvLocks.class).releaseAll();
				// Other threads call the listeners.
				await().until(() -> registry.get("kv.lock.lost").counter().count() >= 1
						&& registry.get("kv.lock.wait").timer().count() >= 1);
				assertThat(registry.get("kv.lock.wait").timer().count()).isOne();
				context.getBean(Job.class).awaitLeadership();
				assertThat(registry.get("kv.leadership").tag("role", "application").gauge().value()).isOne();
				context.getBean(KvLeadership.class).stop();
				assertThat(registry.get("kv.leadership").gauge().value()).isZero();
				assertThat(output).doesNotContain("already registered");
			});
	}

	@Test
	void callsToExternalServersAreMeasured() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvServerTransportAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.run((server) -> new ApplicationContextRunner()
				.withConfiguration(
						AutoConfigurations.of(KvClientAutoConfiguration.class, KvMetricsAutoConfiguration.class))
				.withBean(SimpleMeterRegistry.class)
				.withPropertyValues("kv.client.request-timeout=30s",
						"kv.client.endpoints=127.0.0.1:" + server.getBean(KvServer.class).port())
				.run((context) -> {
					context.getBean(KvClient.class).put("a", "1");
					assertThat(context.getBean(MeterRegistry.class)
						.get("grpc.client.processing.duration")
						.tag("method", "Put")
						.tag("statusCode", "OK")
						.timer()
						.count()).isOne();
				}));
	}

	@Test
	void namesOfCodesAreThoseOfGo() {
		assertThat(Arrays.stream(Status.Code.values()).map(EtcdServices::metricName)).containsExactlyElementsOf(Stream
			.of("OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists PermissionDenied"
					+ " ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable"
					+ " DataLoss Unauthenticated")
			.flatMap((names) -> Arrays.stream(names.split(" ")))
			.toList());
	}

	@Test
	void metersNeedARegistryAndAServer() {
		this.contextRunner.run((context) -> assertThat(context).doesNotHaveBean(KvMeterBinder.class));
		this.contextRunner.withBean(SimpleMeterRegistry.class)
			.withPropertyValues("kv.server.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(KvMeterBinder.class));
	}

	@Test
	void micrometerIsNotNeeded() {
		this.contextRunner.withClassLoader(new FilteredClassLoader("io.micrometer"))
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class).doesNotHaveBean("kvMeterBinder"));
	}

	static class Job {

		private final CountDownLatch leads = new CountDownLatch(1);

		@EventListener
		void granted(KvLeadershipGrantedEvent event) {
			this.leads.countDown();
		}

		void awaitLeadership() throws InterruptedException {
			assertThat(this.leads.await(30, TimeUnit.SECONDS)).isTrue();
		}

		@KvLeaderOnly
		void run() {
			// Has a role.
		}

	}

}
