package dev.kvserver.spring.boot.server.internal.metrics;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLockListener;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.internal.shared.report.MetricType;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.server.autoconfigure.FailingClock;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerMetricsAutoConfiguration;
import io.grpc.Status;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

@ExtendWith(OutputCaptureExtension.class)
class KvServerMetricsAutoConfigurationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final String[] ALL_METRICS = { "kv.server.http.metrics-level=extensive",
			"kv.server.store.prefix-quotas[tenants/*/]=1MB" };

	private static final Set<KvMeter> SINGLE_SERVER_METERS = EnumSet
		.complementOf(EnumSet.of(KvMeter.FAILURES_TOLERATED, KvMeter.DECISION_NEEDED, KvMeter.BACKUP_UNARCHIVED,
				KvMeter.BACKUP_VERIFIED, KvMeter.BACKUP_SNAPSHOT, KvMeter.BACKUP_PROBLEMS, KvMeter.BACKUP_FAILURES,
				KvMeter.DATABASE_UP, KvMeter.DATABASE_INSTANCES, KvMeter.DATABASE_STATEMENTS, KvMeter.DATABASE_FAILURES,
				KvMeter.DATABASE_SNAPSHOT_FAILURES, KvMeter.DATABASE_LOSSES, KvMeter.DATABASE_LEASE_OVERDUE));

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner().withConfiguration(
			AutoConfigurations.of(KvServerAutoConfiguration.class, KvServerMetricsAutoConfiguration.class,
					KvClientMetricsAutoConfiguration.class, MetricsAutoConfiguration.class));

	@Test
	void everyMeterHasAMetricOfItsType() {
		this.contextRunner.withPropertyValues(ALL_METRICS).run((context) -> {
			KvServer server = context.getBean(KvServer.class);
			for (KvMeter meter : SINGLE_SERVER_METERS) {
				MetricFamily family = requireNonNull(ServerInternals.of(server).metric(meter.family()), meter.family());
				assertThat(family.type()).as(meter.family()).isIn(switch (meter.kind()) {
					case GAUGE, STATE -> List.of(MetricType.GAUGE);
					case COUNTER -> List.of(MetricType.COUNTER);
					case TOTAL -> List.of(MetricType.GAUGE, MetricType.COUNTER);
					case TIMER, FUNCTION_TIMER -> List.of(MetricType.HISTOGRAM);
					case SUMMARY -> List.of(switch (meter) {
						case LEASE_TTLS -> MetricType.HISTOGRAM;
						case LOG_BYTES, PUT_BYTES -> MetricType.GAUGE;
						default -> MetricType.COUNTER;
					});
				});
			}
		});
	}

	@Test
	void eachSeriesOfAUsedServerHasAMeterWithItsValue() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class))
			.withBean(SimpleMeterRegistry.class)
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.withPropertyValues(ALL_METRICS)
			.run((context) -> {
				MeterRegistry registry = context.getBean(MeterRegistry.class);
				KvServer server = context.getBean(KvServer.class);
				List<MetricFamily> atStart = ServerInternals.of(server).metrics();
				try (GrpcClient client = new GrpcClient(server.port())) {
					client.put("a", "1");
					assertThat(client.get("a")).isEqualTo("1");
					assertThatException().isThrownBy(() -> client.put("", ""));
				}
				ServerInternals.of(server).controls().alarm(AlarmType.NOSPACE, true, TIMEOUT);
				await().untilAsserted(() -> SINGLE_SERVER_METERS.stream()
					.filter((meter) -> !meter.family().startsWith("process_"))
					.forEach((meter) -> assertThat(values(registry, meter)).as(meter.meterName())
						.containsExactlyInAnyOrderElementsOf(values(server, meter, atStart))));
				assertThat(registry.get("kv.alarms").tag("type", "NOSPACE").gauge().value()).isOne();
				assertThat(registry.get("kv.grpc.calls.handled")
					.tags("service", "etcdserverpb.KV", "method", "Put", "status", "INVALID_ARGUMENT")
					.functionCounter()
					.count()).isOne();
				assertThat(registry.get("kv.grpc.calls.handled")
					.tags("method", "Put", "status", "UNAVAILABLE")
					.functionCounter()
					.count()).isZero();
				assertThat(registry.find("kv.grpc.calls.handled").tag("method", "Txn").meters()).isEmpty();
			});
	}

	private static List<Double> values(MeterRegistry registry, KvMeter meter) {
		List<Double> values = new ArrayList<>();
		for (Meter each : registry.find(meter.meterName()).meters()) {
			// The first measurement of a timer is its count.
			values.add((each instanceof DistributionSummary sizes) ? sizes.totalAmount()
					: each.measure().iterator().next().getValue());
		}
		values.removeIf((value) -> meter == KvMeter.CALLS_HANDLED && value == 0);
		return values;
	}

	private static List<Double> values(KvServer server, KvMeter meter, List<MetricFamily> atStart) {
		return requireNonNull(ServerInternals.of(server).metric(meter.family())).samples()
			.stream()
			.filter((sample) -> List.of("", (meter.kind() == KvMeter.Kind.SUMMARY) ? "_sum" : "_count")
				.contains(sample.suffix()))
			.map((sample) -> sample.value() - (meter.kind().isRecorded() ? valueIn(atStart, meter, sample) : 0))
			.filter((value) -> value > 0 || meter.existsBeforeUse())
			.toList();
	}

	/** A server applies its first entries while it opens, before any timer exists. */
	private static double valueIn(List<MetricFamily> families, KvMeter meter, MetricSample series) {
		return families.stream()
			.filter((family) -> family.name().equals(meter.family()))
			.flatMap((family) -> family.samples().stream())
			.filter((sample) -> sample.suffix().equals(series.suffix()) && sample.labels().equals(series.labels()))
			.mapToDouble(MetricSample::value)
			.sum();
	}

	@Test
	void metersContinueWhenTheServerIsReopened(@TempDir Path directory) {
		FailingClock clock = new FailingClock();
		this.contextRunner.withBean(SimpleMeterRegistry.class)
			.withBean(Clock.class, () -> clock)
			.withPropertyValues("kv.server.store.data-dir=" + directory)
			.run((context) -> {
				MeterRegistry registry = context.getBean(MeterRegistry.class);
				KvServer server = context.getBean(KvServer.class);
				server.store().put("a", ByteString.EMPTY, TIMEOUT);
				server.store().put("a", ByteString.EMPTY, TIMEOUT);
				await().ignoreExceptions().until(() -> registry.get("kv.log.syncs").timer().count() >= 2);
				Timer syncs = registry.get("kv.log.syncs").timer();
				long before = syncs.count();
				Instant opened = ServerInternals.of(server).metrics().get(0).since();
				clock.fail(server);
				clock.recover();
				await().until(() -> ServerInternals.of(server)
					.metrics()
					.stream()
					.anyMatch((family) -> !family.since().equals(opened)));
				assertThat(syncs.count()).isGreaterThanOrEqualTo(before);
				await().ignoreExceptions()
					.until(() -> server.store().put("a", ByteString.EMPTY, TIMEOUT) > 0 && syncs.count() > before);
				await().until(() -> registry.get("kv.leader").gauge().value() == 1);
				assertThat(registry.get("kv.leader.changes").functionCounter().count()).isGreaterThanOrEqualTo(2);
			});
	}

	@Test
	void metersHaveTheValuesOfTheServerUntilItIsClosed() {
		this.contextRunner.withBean(SimpleMeterRegistry.class).run((context) -> {
			MeterRegistry registry = context.getBean(MeterRegistry.class);
			KvServer server = context.getBean(KvServer.class);
			long revision = server.store().put("a", ByteString.EMPTY, TIMEOUT);
			assertThat(registry.get("kv.store.puts").functionCounter().count()).isOne();
			assertThat((long) registry.get("kv.store.revision").gauge().value()).isEqualTo(revision);
			assertThat(registry.get("kv.leader").gauge().value()).isOne();
			server.close();
			assertThat(registry.get("kv.store.revision").gauge().value()).isNaN();
			assertThat(registry.get("kv.leader").gauge().value()).isZero();
			assertThat(registry.get("kv.store.puts").functionCounter().count()).isOne();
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
				await().until(() -> registry.get("kv.lock.held.age").timeGauge().value() > 0);
				context.getBean(KvLocks.class).releaseAll();
				// Other threads call the listeners.
				await().until(() -> registry.get("kv.lock.lost").counter().count() >= 1
						&& registry.get("kv.lock.wait").timer().count() >= 1);
				assertThat(registry.get("kv.lock.wait").timer().count()).isOne();
				context.getBean(Job.class).awaitLeadership();
				assertThat(registry.get("kv.leadership").tag("role", "application").gauge().value()).isOne();
				assertThat(registry.get("kv.lock.held.age").timeGauge().value()).isZero();
				context.getBean(LeadershipLifecycle.class).stop();
				assertThat(registry.get("kv.leadership").gauge().value()).isZero();
				assertThat(output).doesNotContain("already registered");
			});
	}

	@Test
	void callsToExternalServersAreMeasured() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.run((server) -> new ApplicationContextRunner()
				.withConfiguration(
						AutoConfigurations.of(KvClientAutoConfiguration.class, KvServerMetricsAutoConfiguration.class,
								KvClientMetricsAutoConfiguration.class, MetricsAutoConfiguration.class))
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
	void statusesHaveTheirNamesInJava() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.run((context) -> assertThat(requireNonNull(
					ServerInternals.of(context.getBean(KvServer.class)).metric("grpc_server_handled_total"))
				.samples()).flatMap((sample) -> MeterTags.of(sample.labels()).stream().toList())
				.filteredOn((tag) -> tag.getKey().equals("status"))
				.map(Tag::getValue)
				.hasSameElementsAs(Arrays.stream(Status.Code.values()).map(Status.Code::name).toList()));
	}

	@Test
	void metersNeedARegistryAndAServer() {
		this.contextRunner.run((context) -> assertThat(context).doesNotHaveBean(KvMeterBinder.class));
		this.contextRunner.withBean(SimpleMeterRegistry.class)
			.withPropertyValues("kv.server.mode=external")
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
