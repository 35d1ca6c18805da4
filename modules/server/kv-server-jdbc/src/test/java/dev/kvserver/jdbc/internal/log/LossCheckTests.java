package dev.kvserver.jdbc.internal.log;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.support.metrics.Counter;

import static org.assertj.core.api.Assertions.assertThat;

/** A snapshot has replaced the last row that this instance knew, at revision 20. */
class LossCheckTests {

	private final LossCheck check = new LossCheck(new Counter());

	@BeforeEach
	void endAnEngine() {
		assertThat(this.check.hasServed()).isFalse();
		this.check.remember(new LogPosition(30, 1, 0), upTo(20));
	}

	@Test
	void storeThatHasContinuedKeepsItsRevision() {
		assertThat(this.check.afterReplay(upTo(20).then(2, 25, 0))).isZero();
		assertThat(this.check.hasServed()).isTrue();
	}

	@Test
	void storeThatHasLostWritesRepeatsNoRevisionEvenIfTheStartIsRepeated() {
		for (int attempt = 0; attempt < 2; attempt++) {
			assertThat(this.check.afterReplay(upTo(15).then(2, 25, 0))).isGreaterThan(25);
			assertThat(this.check.hasServed()).isTrue();
		}
	}

	private static EpochHistory upTo(long revision) {
		return EpochHistory.BLANK.withId(7).then(1, revision, 0);
	}

}
