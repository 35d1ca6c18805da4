package dev.kvserver.server.internal.store.storage;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.server.internal.support.loop.ManualClock;

import static org.assertj.core.api.Assertions.assertThat;

/** Each test begins at the slow pace. */
class MergePaceTests {

	private final ManualClock clock = new ManualClock(0);

	private final AtomicLong rate = new AtomicLong();

	private final AtomicLong newFiles = new AtomicLong();

	private final MergePace pace = new MergePace(this.rate::set, this.newFiles::get, this.clock);

	@BeforeEach
	void calmDown() {
		assertThat(rateAfterACalmSecond()).isEqualTo(MergePace.SLOW);
	}

	@Test
	void burstEndsTheLimitAtOnce() {
		this.pace.writes(MergePace.CALM_BYTES_MAX);
		assertThat(this.rate).hasValue(MergePace.SLOW);
		this.pace.writes(1);
		assertThat(this.rate).hasValue(MergePace.UNLIMITED);
		calmDown();
	}

	@Test
	void backlogEndsTheLimit() {
		this.newFiles.set(MergePace.NEW_FILES_MAX + 1);
		assertThat(rateAfterACalmSecond()).isEqualTo(MergePace.UNLIMITED);
	}

	@Test
	void defragmentationHasNoLimit() {
		this.pace.beginDefragmentation();
		assertThat(this.rate).hasValue(MergePace.UNLIMITED);
		assertThat(rateAfterACalmSecond()).isEqualTo(MergePace.UNLIMITED);
		this.pace.endDefragmentation();
		calmDown();
	}

	private long rateAfterACalmSecond() {
		this.clock.advance(Duration.ofSeconds(1));
		this.pace.writes(1);
		return this.rate.get();
	}

}
