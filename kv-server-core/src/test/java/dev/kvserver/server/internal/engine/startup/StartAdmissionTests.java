package dev.kvserver.server.internal.engine.startup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import dev.kvserver.server.internal.engine.startup.BackupLocationView.Owner;
import dev.kvserver.server.internal.engine.startup.BackupLocationView.Presence;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StartAdmissionTests {

	private static final StartAdmission GRANTED = new StartAdmission.Granted();

	private static final EpochHistory OLD = EpochHistory.BLANK.withId(1).then(0xa, 10, 0);

	private static final EpochHistory LATER = OLD.then(0xa, 20, 0);

	private static final EpochHistory OTHER = OLD.then(0xb, 15, 0);

	/** A restored copy of {@link #OLD} to which no client has written. */
	private static final EpochHistory COPY = EpochHistory.BLANK.withId(2)
		.replacing(OLD)
		.unusedAfter(OLD)
		.then(0xc, 99, 1);

	@Test
	void aMemberOfTheOwnerDoesNotWaitForItsOwnCluster() {
		assertThat(admit(LATER, owner(OLD, Presence.UNKNOWN))).isEqualTo(GRANTED);
		assertThat(admit(OLD, owner(LATER, Presence.UNKNOWN))).isInstanceOf(StartAdmission.Pending.class);
		assertThat(admit(COPY, owner(OLD, Presence.UNKNOWN))).isInstanceOf(StartAdmission.Pending.class);
	}

	@Test
	void onlyPreviouslyUsedDataMayStartWhileABackupOwnerWithoutWritesRuns() {
		Owner blank = owner(EpochHistory.BLANK.withId(3), Presence.ALIVE);
		assertThat(admit(OLD, blank)).isEqualTo(GRANTED);
		assertThat(admit(OLD, owner(COPY, Presence.GONE)))
			.isEqualTo(new StartAdmission.Recovery(List.of(COPY), 99, false));
		assertThat(List.of(admit(EpochHistory.BLANK, blank), admit(COPY, owner(OLD, Presence.ALIVE)),
				admit(OLD, owner(COPY, Presence.ALIVE)), admit(OLD, owner(LATER, Presence.ALIVE)), recover(OLD, blank)))
			.allMatch((each) -> message(each).contains("is running"));
	}

	@Test
	void refusalMessageListsTheLosslessOptionFirst() {
		assertThat(message(admit(OLD, owner(LATER, Presence.GONE)))).contains("is ahead of the data here (revision 10")
			.containsSubsequence("which loses nothing", LATER.branch(OLD));
		assertThat(message(admit(OTHER, owner(LATER, Presence.GONE)))).containsSubsequence("it has other writes",
				"To keep both", LATER.branch(OTHER));
		assertThat(message(admit(EpochHistory.BLANK, owner(LATER, Presence.GONE)))).contains("has no data");
	}

	@Test
	void aTimelineWithoutManifestOnlyStopsDataWithALowerRevision() {
		Owner damaged = new Owner(
				new TimelineHead("t", EpochHistory.BLANK.then(7, 20, 0), Instant.EPOCH, 0, Duration.ZERO, true),
				Presence.GONE);
		assertThat(admit(LATER, damaged)).isEqualTo(GRANTED);
		assertThat(message(admit(OLD, damaged))).contains("by hand");
	}

	@Test
	void aDiscardedBranchOnlyCoversTheWritesThatItNames() {
		BackupLocationView view = new BackupLocationView(false, false, List.of(owner(LATER, Presence.GONE)));
		List<String> discarded = List.of(LATER.branch(OLD));
		assertThat(StartAdmission.of(OLD, Instant.EPOCH, false, discarded, view))
			.isEqualTo(new StartAdmission.Recovery(List.of(LATER), 20, true));
		assertThat(StartAdmission.of(EpochHistory.BLANK.then(0xa, 5, 0), Instant.EPOCH, false, discarded, view))
			.isInstanceOf(StartAdmission.Refused.class);
		assertThat(StartAdmission.discards(List.of(OLD.branch(LATER)), OLD, LATER)).isFalse();
	}

	@Test
	void recoveryRaisesTheRevisionAboveAllTimelines() {
		assertThat(recover(OTHER, owner(OLD, Presence.GONE), owner(LATER, Presence.GONE)))
			.isEqualTo(new StartAdmission.Recovery(List.of(), 20, true));
	}

	private static StartAdmission admit(EpochHistory own, Owner owner) {
		return StartAdmission.of(own, Instant.EPOCH, false, List.of(),
				new BackupLocationView(false, false, List.of(owner)));
	}

	private static StartAdmission recover(EpochHistory own, Owner... owners) {
		return StartAdmission.of(own, Instant.EPOCH, true, List.of(),
				new BackupLocationView(false, false, List.of(owners)));
	}

	private static Owner owner(EpochHistory history, Presence presence) {
		return new Owner(new TimelineHead("t", history, Instant.EPOCH, 0, Duration.ofSeconds(20), false), presence);
	}

	private static String message(StartAdmission admission) {
		return (admission instanceof StartAdmission.Refused refused) ? refused.message() : "";
	}

}
