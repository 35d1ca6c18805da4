package dev.kvserver.client.internal.call;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class BackoffTests {

	private static final Duration FIRST = Duration.ofMillis(100);

	private static final Duration LONGEST = Duration.ofSeconds(3);

	@Test
	void delayDoublesUpToTheLimit() {
		for (long seed = 0; seed < 50; seed++) {
			Backoff backoff = new Backoff(FIRST, LONGEST, seed);
			Duration full = FIRST;
			for (int attempt = 0; attempt < 100; attempt++) {
				assertThat(backoff.next()).as("seed " + seed).isBetween(full.dividedBy(2), full);
				full = (full.multipliedBy(2).compareTo(LONGEST) < 0) ? full.multipliedBy(2) : LONGEST;
			}
		}
	}

	@Test
	void successResetsTheDelay() {
		Backoff backoff = new Backoff(FIRST, LONGEST, 1);
		assertThat(backoff.isFirstAttempt()).isTrue();
		backoff.next();
		backoff.next();
		assertThat(backoff.isFirstAttempt()).isFalse();
		backoff.reset();
		assertThat(backoff.isFirstAttempt()).isTrue();
		assertThat(backoff.next()).isLessThanOrEqualTo(FIRST);
	}

}
