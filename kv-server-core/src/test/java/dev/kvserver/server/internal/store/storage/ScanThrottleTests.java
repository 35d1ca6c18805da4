package dev.kvserver.server.internal.store.storage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import dev.kvserver.server.internal.support.loop.ManualClock;

import static org.assertj.core.api.Assertions.assertThat;

class ScanThrottleTests {

	private final ManualClock clock = new ManualClock(0);

	private final AtomicLong writes = new AtomicLong();

	private final List<Long> pauses = new ArrayList<>();

	private final ScanThrottle throttle = new ScanThrottle(this.writes::get, this.clock, (nanos) -> {
		this.pauses.add(nanos);
		this.clock.advance(Duration.ofNanos(nanos));
	});

	@Test
	void shortScanDoesNotPause() {
		step(ScanThrottle.UNPAUSED_BYTES - 1, 100, 1);
		assertThat(this.pauses).isEmpty();
	}

	@Test
	void longScanOnlyPausesAfterWrites() {
		step(ScanThrottle.UNPAUSED_BYTES, 100, 0);
		step(ScanThrottle.STEP_BYTES, 200, 1);
		step(ScanThrottle.STEP_BYTES, 300, 9);
		step(ScanThrottle.STEP_BYTES, 400, 0);
		step(ScanThrottle.STEP_BYTES, 60_000_000_000L, 1);
		assertThat(this.pauses).containsExactly(200L, 300L, ScanThrottle.MAX_PAUSE_NANOS);
	}

	private void step(int bytes, long nanos, int written) {
		this.clock.advance(Duration.ofNanos(nanos));
		this.writes.addAndGet(written);
		this.throttle.read(bytes);
	}

}
