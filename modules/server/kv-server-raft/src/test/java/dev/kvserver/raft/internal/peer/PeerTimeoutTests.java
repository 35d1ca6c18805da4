package dev.kvserver.raft.internal.peer;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PeerTimeoutTests {

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	@Test
	void timeoutOnlyShrinksWhileResponsesAreFast() {
		PeerTimeout timeout = new PeerTimeout(2 * SECOND);
		timeout.opened(4 * SECOND, 0);
		assertThat(timeout.handshakeNanos()).isEqualTo(8 * SECOND);

		timeout.responded(2 * SECOND, 10 * SECOND);
		timeout.responded(1, 11 * SECOND);
		assertThat(timeout.nanos()).isEqualTo(8 * SECOND);

		for (int seconds = 20; seconds <= 40; seconds += 10) {
			timeout.responded(1, seconds * SECOND);
		}
		assertThat(timeout.nanos()).isEqualTo(2 * SECOND);
	}

}
