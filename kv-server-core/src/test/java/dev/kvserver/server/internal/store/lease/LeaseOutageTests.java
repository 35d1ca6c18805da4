package dev.kvserver.server.internal.store.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.EtcdError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The time that leases get if renewals were held up. The lease has ten seconds. */
class LeaseOutageTests {

	private static final long ID = 7;

	private static final Duration TICK = Duration.ofNanos(1L << LeaseDeadlines.TICK_SHIFT);

	private final ExpiryHarness harness = new ExpiryHarness(TimeUnit.DAYS.toNanos(1));

	private final Lessor lessor = this.harness.lessor;

	private final List<Object> outcomes = new ArrayList<>();

	/** The lease thread sleeps until it is woken up, or its idle time has passed. */
	private boolean wokenUp;

	@BeforeEach
	void grant() {
		this.harness.grant(ID, 10);
		this.harness.turn();
		this.lessor.onChange(() -> this.wokenUp = true);
	}

	@ParameterizedTest
	@CsvSource({ "6, 3, 7", "2, 5, 10", "12, 5, 3" })
	void stallIsAddedUpToWhatARenewalWouldGive(int passed, int stalled, int left) {
		pass(Duration.ofSeconds(passed));
		this.lessor.prolongAll(TimeUnit.SECONDS.toNanos(stalled), inSeconds(0));
		assertExpiresIn(left);
	}

	@ParameterizedTest
	@ValueSource(ints = { 6, 60 })
	void outageStartsTheTimeAgain(int passed) {
		pass(Duration.ofSeconds(passed));
		this.lessor.restartAll(inSeconds(1));
		assertExpiresIn(11);
	}

	@Test
	void renewalOrStallAfterAnOutageDoesNotShortenTheTime() {
		this.lessor.restartAll(inSeconds(5));
		this.lessor.restart(ID, inSeconds(0));
		this.lessor.prolongAll(TimeUnit.SECONDS.toNanos(1), inSeconds(0));
		assertExpiresIn(15);
	}

	@Test
	void renewalThatWaitsForTheRevocationFailsOnceIfTheLeaseIsKept() {
		renewTooLate();
		this.lessor.restart(ID, inSeconds(0));
		assertExpiresIn(10);
		assertThat(this.outcomes).containsExactly(EtcdError.LEADER_CHANGED.exception());
	}

	@Test
	void renewalThatWaitsForTheRevocationFailsIfTheServerStops() {
		renewTooLate();
		this.harness.expiry.onClose();
		assertThat(this.outcomes).containsExactly(EtcdError.STOPPED.exception());
	}

	@Test
	void revocationThatIsNotAppliedIsReportedAsOverdue() {
		pass(Duration.ofSeconds(11));
		pass(Duration.ofSeconds(30));
		assertThat(this.lessor.metrics().overdueNanos().get()).isEqualTo(TimeUnit.SECONDS.toNanos(30));
	}

	private void renewTooLate() {
		pass(Duration.ofSeconds(11));
		this.lessor.renew(ID, inSeconds(0), (ttl, failure) -> this.outcomes.add((failure != null) ? failure : ttl));
	}

	private void assertExpiresIn(int seconds) {
		assertThat(this.wokenUp).isTrue();
		this.harness.proposed.clear();
		pass(Duration.ofSeconds(seconds).minusNanos(1));
		assertThat(this.harness.proposed).isEmpty();
		pass(TICK);
		this.harness.settle();
		assertThat(this.lessor.find(ID)).isNull();
	}

	private void pass(Duration time) {
		this.harness.advance(time);
		this.harness.turn();
	}

	private long inSeconds(int seconds) {
		return this.harness.clock.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
	}

}
