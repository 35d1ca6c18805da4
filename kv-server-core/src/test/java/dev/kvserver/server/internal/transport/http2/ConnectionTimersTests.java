package dev.kvserver.server.internal.transport.http2;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** When the maximum age and the maximum idle time of a connection take effect. */
class ConnectionTimersTests {

	@Test
	void ageVariesByATenth() {
		List<TestConnection> all = Stream.generate(() -> withStream(Duration.ofSeconds(100), Duration.ZERO))
			.limit(64)
			.toList();
		assertThat(notified(all, 89_999)).isZero();
		long early = notified(all, 10_001);
		assertThat(early).isBetween(1L, 63L);
		all.forEach((connection) -> connection.pass(10_000));
		all.forEach((connection) -> connection.pass(1_000));
		assertThat(all).allMatch((connection) -> connection.connection.isStopped());
	}

	@Test
	void streamEndsAfterTheGracePeriodEvenIfTheClientAnswersNoPing() {
		TestConnection test = withStream(Duration.ofSeconds(100), Duration.ZERO);
		test.pass(110_000);
		test.pass(1_000);
		test.pass(29_999);
		assertThat(test.connection.streams().count()).isOne();
		test.pass(1);
		assertThat(test.connection.streams().count()).isZero();
		assertThat(test.connection.isOver()).isTrue();
	}

	@Test
	void silentStreamKeepsAConnectionFromBeingIdle() {
		TestConnection test = withStream(Duration.ZERO, Duration.ofNanos(100));
		assertThat(notified(List.of(test), 3_600_000)).isZero();
	}

	private static long notified(List<TestConnection> connections, long millis) {
		connections.forEach((connection) -> connection.pass(millis));
		connections.forEach((connection) -> connection.pass(0));
		return connections.stream().filter((connection) -> connection.sentBytes() > 0).count();
	}

	private static TestConnection withStream(Duration maxAge, Duration maxIdle) {
		TestConnection test = new TestConnection(TestStream::new, 4 << 20, maxAge, maxIdle).open();
		test.send(TestConnection.request(1, false));
		// A turn that has taken too long continues a nanosecond later.
		while (test.streams.isEmpty()) {
			test.channel.advanceTimeBy(1, TimeUnit.NANOSECONDS);
			test.pass(0);
		}
		test.sentBytes();
		return test;
	}

}
