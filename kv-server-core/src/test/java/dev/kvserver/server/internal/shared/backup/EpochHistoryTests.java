package dev.kvserver.server.internal.shared.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class EpochHistoryTests {

	private static final EpochHistory OLD = EpochHistory.BLANK.then(0xa, 10, 0).then(0xb, 27, 0);

	private static final EpochHistory LATER = OLD.then(0xb, 37, 0);

	private static final EpochHistory OTHER = OLD.then(0xc, 40, 0);

	@Test
	void aHigherRevisionDoesNotMeanThatAHistoryHasTheWrites() {
		assertThat(List.of(OLD, LATER, OTHER))
			.allMatch((each) -> each.contains(OLD) && each.contains(EpochHistory.BLANK));
		assertThat(OLD.contains(LATER)).isFalse();
		assertThat(OTHER.divergesFrom(LATER)).isTrue();
	}

	@Test
	void theEndOfABackupIsOnlyABoundForItsLastWrite() {
		assertThat(OLD.describeArchived(Instant.parse("2026-03-01T08:00:00.700Z"), "not serving"))
			.isEqualTo("(revision 27, last write in the backup at some time before 2026-03-01T08:00:01Z, not serving)");
		assertThat(OLD.describeArchived(Instant.EPOCH, "serving")).isEqualTo("(revision 27, no known write, serving)");
	}

	@Test
	void userChangeCountsAsAWriteButANewTermDoesNot() {
		assertThat(OLD.contains(OLD.then(0xb, 27, 1))).isFalse();
		assertThat(OLD.then(0xc, 27, 0)).isEqualTo(OLD);
	}

	@Test
	void aLaterEpochInCommonDoesNotHideThatHistoriesHaveParted() {
		EpochHistory one = LATER.then(0xd, 50, 0);
		EpochHistory other = OTHER.then(0xd, 50, 0);
		assertThat(one.divergesFrom(other)).isTrue();
		assertThat(one.branch(other)).isEqualTo(LATER.branch(OTHER));
		assertThat(other.replacing(one).contains(one)).isTrue();
	}

	@Test
	void allEarlierEpochsThatBothKeepAreCompared() {
		assertThat(LATER.then(0xd, 50, 0).then(0xe, 60, 0).continues(OLD.then(0xd, 50, 0).then(0xe, 60, 0))).isFalse();
		assertThat(LATER.then(0xd, 50, 0).then(0xe, 60, 0).continues(LATER.then(0xd, 50, 0))).isTrue();
		assertThat(LATER.contains(EpochHistory.BLANK.then(0xb, 27, 0))).isTrue();
	}

	@Test
	void oneWriteIsEnoughForHistoriesToDiverge() {
		EpochHistory next = OLD.then(0xb, 28, 0);
		assertThat(next.hasBranch(next.branch(OLD))).isTrue();
	}

	@Test
	void aRecoveryAlwaysRaisesTheRevision() {
		assertThat(OLD.after(RecoveryRequest.newBuilder().setId(1).setRevision(27).build())).isEqualTo(OLD);
		Instant now = Instant.parse("2027-01-01T00:00:00Z");
		long known = EpochHistory.safeRevision(0, now);
		assertThat(EpochHistory.safeRevision(known, now)).isGreaterThan(known);
	}

	@Test
	void aBranchKeepsItsNameAndOnlyBelongsToItsSide() {
		String branch = LATER.branch(OTHER);
		assertThat(LATER.then(0xd, 50, 0).branch(OTHER.then(0xe, 60, 0))).isEqualTo(branch);
		assertThat(List.of(OLD, LATER, OTHER, OTHER.replacing(LATER))).filteredOn((each) -> each.hasBranch(branch))
			.containsExactly(LATER);
	}

	@Test
	void anAcceptedLossDoesNotCoverLaterWrites() {
		EpochHistory recovered = EpochHistory.decode(OTHER.replacing(LATER).encode());
		assertThat(recovered.contains(LATER)).isTrue();
		assertThat(recovered.continues(LATER)).isFalse();
		assertThat(recovered.contains(LATER.then(0xb, 38, 0))).isFalse();
	}

	@Test
	void ofTwoSimultaneousRecoveriesOnlyTheFirstHasAnEffect() {
		EpochHistory recovered = OLD.after(RecoveryRequest.newBuilder().setId(1).setRevision(100).build());
		assertThat(recovered.revision()).isEqualTo(100);
		assertThat(recovered.after(RecoveryRequest.newBuilder().setId(2).setRevision(200).build()))
			.isEqualTo(recovered);
	}

	@Test
	void aForgottenEpochIsNoEvidenceOfOtherWrites() {
		EpochHistory history = OLD;
		for (int epoch = 100; epoch < 1200; epoch++) {
			history = history.then(epoch, epoch, 0);
			assertThat(history.continues(OLD)).isTrue();
			assertThat(OLD.contains(history)).isFalse();
			assertThat(history.hasForgotten(OLD)).isEqualTo(epoch >= 599);
		}
		assertThat(history.contains(OLD.then(0xc, 700, 0))).isTrue();
		assertThat(history.contains(OLD.then(0xc, 701, 0))).as("a write that is not old").isFalse();
		assertThat(history.contains(OLD.then(700, 700, 0).then(0xc, 700, 1))).isFalse();
		assertThat(history.contains(OLD.withId(7))).as("another cluster").isFalse();
	}

	@Test
	void recoveryDoesNotCountAsAClientWrite() {
		EpochHistory once = LATER.after(RecoveryRequest.newBuilder().setId(1).setRevision(100).build());
		EpochHistory twice = once
			.after(RecoveryRequest.newBuilder().setPreviousId(1).setId(2).setRevision(200).build());
		assertThat(LATER.contains(twice)).isFalse();
		assertThat(LATER.lacksClientWritesOf(twice)).isFalse();
		assertThat(OTHER.replacing(LATER).lacksClientWritesOf(twice)).isFalse();
		assertThat(List.of(OLD, OTHER, EpochHistory.BLANK)).allMatch((each) -> each.lacksClientWritesOf(twice));
		assertThat(OLD.lacksClientWritesOf(
				EpochHistory.BLANK.after(RecoveryRequest.newBuilder().setId(1).setRevision(100).build())))
			.isFalse();
	}

	@Test
	void membersThatBeginToRecordEpochsAtDifferentTimesDoNotDiverge() {
		EpochHistory early = EpochHistory.BLANK.then(0, 3, 0).then(0xa, 9, 0);
		EpochHistory late = EpochHistory.BLANK.then(0, 9, 0);
		assertThat(early.contains(late) && late.contains(early)).isTrue();
		assertThat(LATER.contains(late)).isFalse();
	}

	@Test
	void aSafeRevisionIsAboveThatOfAnUnknownRecoveryAndOfAWrongClock() {
		Instant now = Instant.parse("2027-01-01T00:00:00Z");
		long first = EpochHistory.safeRevision(37, now);
		assertThat(EpochHistory.safeRevision(27, now.plusSeconds(1))).isEqualTo(first + 100_000);
		assertThat(EpochHistory.safeRevision(first, Instant.EPOCH)).isEqualTo(first + EpochHistory.REVISION_MARGIN);
	}

	@Test
	void aSafeRevisionHasFourteenDigitsForTwentyYears() {
		assertThat(EpochHistory.safeRevision(0, Instant.parse("2047-04-01T00:00:00Z")))
			.isLessThan(100_000_000_000_000L);
	}

	/** Stores have revisions from the clock of release 0.2.0. */
	@ParameterizedTest
	@ValueSource(strings = { "2026-06-01T00:00:00Z", "2027-02-25T00:00:00Z", "2028-01-01T00:00:00Z",
			"2060-01-01T00:00:00Z" })
	void aSafeRevisionIsAboveThatOfAnEarlierStoreWithFewerThan100000RevisionsPerSecond(Instant created) {
		long first = 36_000_000_000_000L + (created.getEpochSecond() - 1_798_761_600L) * 100_000;
		assertThat(EpochHistory.safeRevision(0, created)).isEqualTo(first);
		Duration age = Duration.ofDays(400);
		assertThat(EpochHistory.safeRevision(0, created.plus(age))).isGreaterThan(first + age.toSeconds() * 99_999);
	}

}
