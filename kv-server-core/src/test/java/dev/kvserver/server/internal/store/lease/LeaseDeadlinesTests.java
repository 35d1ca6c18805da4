package dev.kvserver.server.internal.store.lease;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseDeadlinesTests {

	private static final long TICK = 1L << LeaseDeadlines.TICK_SHIFT;

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	/** Initial times of the clock. Some wrap around during the tests. */
	private static final long[] ORIGINS = { 0, -1, 1, TICK - 1, Long.MAX_VALUE - 30 * SECOND, Long.MIN_VALUE };

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 60, 63, 64, 65, 3600, 86_400, 31_536_000, 315_360_000, 9_000_000_000L })
	void leaseIsPolledAtItsDeadlineAndNotBefore(long ttlSeconds) {
		for (long origin : ORIGINS) {
			LeaseDeadlines deadlines = new LeaseDeadlines(origin);
			Lease lease = added(deadlines, 1, ttlSeconds, origin + 5);
			long deadline = lease.dueNanos(origin);
			assertThat(deadlines.poll(origin + 5)).isNull();
			assertThat(deadlines.poll(deadline - 1)).isNull();
			assertThat(deadlines.poll(deadline + TICK)).isSameAs(lease);
			assertThat(deadlines.poll(deadline + TICK)).isNull();
		}
	}

	@Test
	void nextNanosLeadsToTheDeadline() {
		for (long origin : ORIGINS) {
			LeaseDeadlines deadlines = new LeaseDeadlines(origin);
			Lease lease = added(deadlines, 1, 9_000_000_000L, origin);
			long now = origin + deadlines.nextNanos(origin);
			assertThat(now - lease.dueNanos(origin)).isBetween(0L, TICK);
			assertThat(deadlines.poll(now)).isSameAs(lease);
		}
	}

	@Test
	void nothingIsNextWithoutLeases() {
		LeaseDeadlines deadlines = new LeaseDeadlines(0);
		assertThat(deadlines.nextNanos(0)).isEqualTo(Long.MAX_VALUE);
		Lease lease = added(deadlines, 1, 10, 0);
		assertThat(deadlines.nextNanos(0)).isLessThanOrEqualTo(10 * SECOND + TICK);
		deadlines.remove(lease);
		deadlines.remove(lease);
		assertThat(deadlines.poll(100 * SECOND)).isNull();
		assertThat(deadlines.nextNanos(100 * SECOND)).isEqualTo(Long.MAX_VALUE);
	}

	@Test
	void overdueLeaseIsPolledImmediately() {
		LeaseDeadlines deadlines = new LeaseDeadlines(0);
		assertThat(deadlines.poll(50 * SECOND)).isNull();
		Lease lease = new Lease(1, 2);
		lease.start(10 * SECOND);
		deadlines.add(lease, 50 * SECOND);
		assertThat(deadlines.nextNanos(50 * SECOND)).isEqualTo(1);
		assertThat(deadlines.poll(50 * SECOND)).isSameAs(lease);
	}

	@Test
	void renewedLeaseStaysUntilItsPresentDeadline() {
		LeaseDeadlines deadlines = new LeaseDeadlines(0);
		Lease lease = added(deadlines, 1, 10, 0);
		for (long now = 0; now < 1000 * SECOND; now += SECOND) {
			assertThat(deadlines.poll(now)).isNull();
			assertThat(lease.renew(now)).isTrue();
		}
		assertThat(deadlines.poll(1008 * SECOND)).isNull();
		assertThat(deadlines.poll(1009 * SECOND + TICK)).isSameAs(lease);
		assertThat(lease.renew(1009 * SECOND + TICK)).isFalse();
	}

	private static Lease added(LeaseDeadlines deadlines, long id, long ttlSeconds, long nowNanos) {
		Lease lease = new Lease(id, ttlSeconds);
		lease.start(nowNanos);
		deadlines.add(lease, nowNanos);
		return lease;
	}

}
