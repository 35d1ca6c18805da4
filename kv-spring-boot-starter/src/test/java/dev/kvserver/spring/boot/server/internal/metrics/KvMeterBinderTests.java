package dev.kvserver.spring.boot.server.internal.metrics;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

@ExtendWith(OutputCaptureExtension.class)
class KvMeterBinderTests {

	private final KvServer server = KvServer.open(KvServerOptions.builder().build());

	private final KvMeterBinder binder = new KvMeterBinder(this.server);

	private final MeterRegistry registry = new SimpleMeterRegistry();

	@AfterEach
	void close() {
		this.binder.close();
		this.server.close();
	}

	@Test
	void eachRegistryGetsEachValueOnceUntilTheBinderIsClosed() {
		MeterRegistry first = new SimpleMeterRegistry();
		MeterRegistry second = new SimpleMeterRegistry();
		this.binder.bindTo(new CompositeMeterRegistry().add(first).add(second));
		this.binder.bindTo(this.registry);
		this.binder.bindTo(this.registry);
		put(3);
		List.of(first, second, this.registry).forEach((each) -> awaitPuts(each, 3));
		this.binder.close();
		put(2);
		awaitPuts(this.registry, 3);
	}

	@Test
	void millisecondsOfEtcdAreTheSameTime() {
		this.binder.bindTo(this.registry);
		put(2);
		this.server.store().compact(CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build()).join();
		await().ignoreExceptions()
			.untilAsserted(() -> assertThat(
					requireNonNull(ServerInternals.of(this.server).metric(KvMeter.COMPACTIONS.family())).samples())
				.filteredOn((sample) -> sample.suffix().equals("_sum"))
				.singleElement()
				.satisfies((
						sum) -> assertThat(this.registry.get("kv.compactions").timer().totalTime(TimeUnit.MILLISECONDS))
							.isCloseTo(sum.value(), within(1e-9))));
	}

	@Test
	void filterThatBlocksDelaysNoWriteAndLosesNoValue() {
		CompletableFuture<Boolean> denied = new CompletableFuture<>();
		this.registry.config()
			.meterFilter(MeterFilter.deny((id) -> id.getName().equals("kv.applies") && denied.join()));
		this.binder.bindTo(this.registry);
		try {
			put(20);
		}
		finally {
			denied.complete(false);
		}
		awaitPuts(this.registry, 20);
	}

	@Test
	@Tag("integration")
	void metersAppearOnceAFilterStopsThrowing(CapturedOutput output) {
		AtomicBoolean failing = new AtomicBoolean(true);
		this.registry.config().meterFilter(MeterFilter.deny((id) -> {
			failIf(failing);
			return false;
		}));
		this.binder.bindTo(this.registry);
		put(3);
		await().until(() -> output.getAll().contains("The meters kv.applies could not be updated"));
		failing.set(false);
		awaitPuts(this.registry, 3);
		await().ignoreExceptions().until(() -> this.registry.get("kv.leader").gauge().value() == 1);
	}

	@Test
	void timerThatThrowsHurtsNeitherTheServerNorAnotherRegistry(CapturedOutput output) {
		AtomicBoolean failing = new AtomicBoolean();
		MeterRegistry broken = new SimpleMeterRegistry(SimpleConfig.DEFAULT, new MockClock() {

			@Override
			public long wallTime() {
				failIf(failing);
				return 0;
			}

			@Override
			public long monotonicTime() {
				return wallTime();
			}

		});
		this.binder.bindTo(broken);
		this.binder.bindTo(this.registry);
		put(1);
		awaitPuts(broken, 1);
		failing.set(true);
		put(3);
		awaitPuts(this.registry, 4);
		assertThat(output).containsOnlyOnce("The meters kv.applies could not be updated");
	}

	private static void failIf(AtomicBoolean failing) {
		if (failing.get()) {
			throw new NoClassDefFoundError("on purpose");
		}
	}

	private void put(int times) {
		for (int i = 0; i < times; i++) {
			this.server.store().put("a", ByteString.EMPTY, Duration.ofSeconds(30));
		}
	}

	private static void awaitPuts(MeterRegistry registry, long count) {
		await().ignoreExceptions()
			.untilAsserted(
					() -> assertThat(registry.get("kv.applies").tag("op", "Put").timer().count()).isEqualTo(count));
	}

}
