package dev.kvserver.server.internal.store.storage;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.server.internal.support.loop.ManualClock;

import static org.assertj.core.api.Assertions.assertThat;

/** Each test begins at the low rate. */
class RocksCompactionThrottleTests {

	private final ManualClock clock = new ManualClock(0);

	private final AtomicLong rate = new AtomicLong();

	private final AtomicLong newFiles = new AtomicLong();

	private final RocksCompactionThrottle throttle = new RocksCompactionThrottle(this.rate::set, this.newFiles::get,
			this.clock);

	@BeforeEach
	void calmDown() {
		assertThat(rateAfterACalmSecond()).isEqualTo(RocksCompactionThrottle.SLOW);
	}

	@Test
	void burstEndsTheLimitAtOnce() {
		this.throttle.writes(RocksCompactionThrottle.MAX_THROTTLED_BYTES);
		assertThat(this.rate).hasValue(RocksCompactionThrottle.SLOW);
		this.throttle.writes(1);
		assertThat(this.rate).hasValue(RocksCompactionThrottle.UNLIMITED);
		calmDown();
	}

	@Test
	void backlogEndsTheLimit() {
		this.newFiles.set(RocksCompactionThrottle.MAX_NEW_FILES + 1);
		assertThat(rateAfterACalmSecond()).isEqualTo(RocksCompactionThrottle.UNLIMITED);
	}

	@Test
	void defragmentationHasNoLimit() {
		this.throttle.beginDefragmentation();
		assertThat(this.rate).hasValue(RocksCompactionThrottle.UNLIMITED);
		assertThat(rateAfterACalmSecond()).isEqualTo(RocksCompactionThrottle.UNLIMITED);
		this.throttle.endDefragmentation();
		calmDown();
	}

	private long rateAfterACalmSecond() {
		this.clock.advance(Duration.ofSeconds(1));
		this.throttle.writes(1);
		return this.rate.get();
	}

}
