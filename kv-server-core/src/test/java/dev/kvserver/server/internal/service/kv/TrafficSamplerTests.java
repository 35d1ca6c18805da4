package dev.kvserver.server.internal.service.kv;

import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.inspectpb.Latency;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.ManualClock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/** The cost and the accuracy of sampling. */
class TrafficSamplerTests {

	private static final PutRequest PUT = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

	private static final Completion IGNORED = Completion.of((response) -> {
	}, (failure) -> {
	});

	private final ManualClock clock = new ManualClock(0);

	private final TrafficSampler traffic = new TrafficSampler(this.clock);

	@Test
	void requestsAreNotSampledUntilAReportIsRequested() {
		assertThat(this.traffic.sample(PUT, IGNORED)).isSameAs(IGNORED);
		this.traffic.sampleAndReport();
		assertThat(this.traffic.sample(PUT, IGNORED)).isNotSameAs(IGNORED);
		this.clock.advance(Duration.ofSeconds(10));
		assertThat(this.traffic.sample(PUT, IGNORED)).isSameAs(IGNORED);
	}

	/** The bounds are more than eight standard deviations. */
	@Test
	void numberOfSamplesFollowsTheLoad() {
		this.traffic.sampleAndReport();

		assertThat(samples(50_000, 6)).isBetween(2_500, 4_500);
		assertThat(this.traffic.sampleAndReport().busy(ByteString.EMPTY, ByteString.EMPTY, 1).get(0).getWriteRate())
			.isBetween(40_000.0, 60_000.0);

		for (int second = 0; second < 2; second++) {
			this.clock.advance(Duration.ofSeconds(1));
			this.traffic.sampleAndReport();
		}
		assertThat(samples(100, 1)).isEqualTo(100);
	}

	@Test
	void ratesOfAFullRingAreThoseOfItsTime() {
		TrafficRing ring = new TrafficRing(0);
		long millis = 0;
		while (millis < TrafficRing.MAX_SAMPLES + 1_000) {
			millis++;
			ring.add(TrafficSample.of(PUT, null, 1, millis * 1_000_000, 0));
		}

		assertThat(ring.report(millis * 1_000_000).busy(ByteString.EMPTY, ByteString.EMPTY, 1).get(0).getWriteRate())
			.isCloseTo(1_000, within(0.001));
	}

	@Test
	void percentilesUseTheWeights() {
		TrafficReport report = new TrafficReport(List.of(TrafficSample.of(PUT, null, 1, 0, 9_000),
				TrafficSample.of(PUT, null, 39, 0, 2_000), TrafficSample.of(PUT, null, 60, 0, 1_000)), 0, 0);

		assertThat(report.latency(true)).isEqualTo(Latency.newBuilder().setMedianMicros(1).setP99Micros(2).build());
	}

	private int samples(int rate, int seconds) {
		int samples = 0;
		for (int i = 0; i < rate * seconds; i++) {
			this.clock.advance(Duration.ofNanos(1_000_000_000 / rate));
			Completion completion = this.traffic.sample(PUT, IGNORED);
			completion.done(PutResponse.getDefaultInstance());
			samples += (completion != IGNORED) ? 1 : 0;
		}
		return samples;
	}

}
