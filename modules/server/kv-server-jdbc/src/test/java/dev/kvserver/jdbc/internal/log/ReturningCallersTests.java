package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** All rounds take 4 ms, unless a test says otherwise. */
class ReturningCallersTests {

	private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

	private final ReturningCallers callers = new ReturningCallers(0);

	private long now;

	@Test
	void singleCallerNeverWaits() {
		for (int i = 0; i < 3; i++) {
			assertThat(this.callers.called(this.now)).isTrue();
			assertThat(this.callers.delays(true, this.now)).isFalse();
			round(4);
		}
	}

	@Test
	void roundBeginsWhenTheLastCallerIsBack() {
		call(3);
		round(4);
		assertThat(this.callers.called(this.now)).as("wakes the idle thread").isTrue();
		assertThat(this.callers.delays(true, this.now)).isTrue();
		assertThat(this.callers.called(this.now)).isFalse();
		assertThat(this.callers.called(this.now)).isTrue();
		assertThat(this.callers.delays(true, this.now)).isFalse();
	}

	@Test
	void delayEndsAfterAQuarterOfTheRound() {
		call(3);
		round(4);
		assertThat(this.callers.delays(true, this.now)).isTrue();
		assertThat(this.callers.idleNanos(this.now, this.now + 20 * MILLI)).isEqualTo(MILLI);
		this.now += MILLI;
		assertThat(this.callers.delays(true, this.now)).isFalse();
		assertThat(this.callers.idleNanos(this.now, this.now + 20 * MILLI)).isEqualTo(20 * MILLI);
	}

	@Test
	void delayAfterAStallIsShort() {
		call(3);
		round(4_000);
		assertThat(this.callers.delays(true, this.now + 2 * MILLI)).isFalse();
	}

	@Test
	void callersThatCameLateAreOnlyAwaitedOnceTheyHaveBeenPrompt() {
		call(4);
		round(4);
		this.now += MILLI;
		call(4);
		round(4);
		assertThat(this.callers.delays(true, this.now)).isFalse();
		call(2);
		round(4);
		assertThat(this.callers.delays(true, this.now)).isTrue();
	}

	private void call(int count) {
		for (int i = 0; i < count; i++) {
			this.callers.called(this.now);
		}
	}

	private void round(long millis) {
		long begin = this.now;
		this.callers.roundBegins();
		this.now += millis * MILLI;
		this.callers.roundEnds(begin, this.now);
	}

}
