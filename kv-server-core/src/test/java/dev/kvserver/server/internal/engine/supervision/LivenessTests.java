package dev.kvserver.server.internal.engine.supervision;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LivenessTests {

	private final Liveness liveness = new Liveness(Duration.ofHours(1), () -> false);

	@Test
	void serverThatIsDownForTooLongIsNotLiveUntilItIsUp() {
		this.liveness.down();
		assertThat(this.liveness.isLive()).isTrue();
		this.liveness.check(1);
		assertThat(this.liveness.isLive()).isFalse();
		this.liveness.up();
		assertThat(this.liveness.isLive()).isTrue();
	}

	@Test
	void serverThatWasClosedWhileItWasDownIsNotReported() {
		this.liveness.down();
		this.liveness.close();
		this.liveness.check(1);
		assertThat(this.liveness.isLive()).isTrue();
	}

}
