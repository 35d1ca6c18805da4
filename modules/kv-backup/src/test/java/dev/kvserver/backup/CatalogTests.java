package dev.kvserver.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;

import dev.kvserver.api.Clock;
import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.backup.StorePosition;
import dev.kvserver.server.backup.TimedPosition;
import dev.kvserver.server.options.ClusterOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The choice among timelines, which are named by the hours at which they begin. */
class CatalogTests {

	private static final EpochHistory OLD = EpochHistory.BLANK.then(0xa, 10, 0);

	private static final EpochHistory LATER = OLD.then(0xb, 20, 0);

	private static final EpochHistory OTHER = OLD.then(0xc, 15, 0);

	private static final EpochHistory COPY = EpochHistory.BLANK.replacing(OLD).unusedAfter(OLD).then(0xd, 99, 1);

	@Test
	void aLaterTimelineTakesOverIfItHasTheWritesOrIsTheChild() {
		assertThat(heads(manifest(1, OLD, 0), manifest(2, LATER, 0))).containsExactly(name(2));
		assertThat(heads(manifest(1, LATER, 0), manifest(2, OLD, 0))).containsExactly(name(1), name(2));
		assertThat(heads(manifest(1, LATER, 0), manifest(2, OTHER, 1))).containsExactly(name(2));
	}

	@Test
	void aTimelineWhoseOwnerHasGoneOnRemainsAHead() {
		Manifest written = manifest(1, LATER, 0).with(writer(LATER, 3, List.of()));
		assertThat(heads(written, manifest(2, OTHER, 1))).hasSize(2);
		Manifest rival = manifest(1, OLD, 0).with(writer(OLD, 1, List.of(name(2))));
		assertThat(heads(rival, manifest(2, LATER, 0))).hasSize(2);
	}

	@Test
	void aTimelineWithoutWritesOfClientsOutranksNothing() {
		assertThat(heads(manifest(1, OLD, 0), manifest(2, EpochHistory.BLANK, 0))).containsExactly(name(1));
		assertThat(heads(manifest(1, LATER, 0), manifest(2, COPY, 0))).containsExactly(name(1));
		assertThat(heads(manifest(1, COPY, 0), manifest(2, EpochHistory.BLANK.then(0xe, 5, 0), 0))).hasSize(2);
	}

	@Test
	void anAutomaticRestoreRefusesToGuess() {
		Timeline first = timeline(manifest(1, LATER, 0), 5);
		assertRefused("Two clusters", () -> catalog(first, timeline(manifest(2, OTHER, 0), 12)).findFor(null));
		assertRefused("missing or damaged", () -> catalog(first, lost(2, 20)).findFor(null));
		assertRefused("does not continue", () -> catalog(first, timeline(manifest(2, OTHER, 1))).findFor(null));
		assertRefused("does not continue", () -> catalog(first, timeline(manifest(2, LATER, 0))).findFor(null));
		assertRefused("belong to the cluster", () -> catalog(first).findFor(owner(7, "other", "a")));
	}

	@Test
	void aTimelineWithoutASnapshotIsSkipped() {
		Timeline first = timeline(manifest(1, OLD, 0), 5);
		assertThat(catalog(first, timeline(manifest(2, LATER, 1))).findFor(owner(8, "token", "b"))).isEqualTo(first);
		assertThat(catalog(lost(1, 5), timeline(manifest(2, LATER, 1), 12)).findFor(null)).isNotNull();
		assertThat(catalog(timeline(manifest(1, OLD, 0))).findFor(null)).isNull();
	}

	@Test
	void theDefaultTokenOnlyFitsTheSameIdAndName() {
		String usual = ClusterOptions.DEFAULTS.token();
		assertThat(List.of(owner(7, usual, "a"), owner(8, usual, "a"), owner(7, usual, "b")))
			.map(writer(OLD, 1, List.of())::isConfiguredAs)
			.containsExactly(true, false, false);
	}

	@Test
	void aPointIsOnlyLookedForAmongTheAncestors() {
		Timeline parent = timeline(manifest(1, OLD, 0), 5);
		Timeline child = timeline(manifest(2, LATER, 1), 12);
		Catalog catalog = catalog(parent, child);
		assertThat(List.of(RestorePoints.at(5), RestorePoints.at(10), RestorePoints.at(at(1)),
				new RestorePoint(name(1), 0, null)))
			.allMatch((point) -> catalog.find(point).equals(parent));
		assertThat(List.of(RestorePoints.at(12), RestorePoints.at(20), RestorePoints.at(at(2)), RestorePoint.LATEST))
			.allMatch((point) -> catalog.find(point).equals(child));
		for (long revision : new long[] { 4, 11, 21 }) {
			assertRefused("No backup has", () -> catalog.find(RestorePoints.at(revision)));
		}
		assertRefused("No backup has",
				() -> catalog(parent, timeline(manifest(2, LATER, 0), 12)).find(RestorePoints.at(5)));
		assertRefused("no timeline", () -> catalog.find(new RestorePoint(name(3), 0, null)));
		assertRefused("no backup", () -> catalog().find(RestorePoint.LATEST));
	}

	@Test
	void theNewestStateIsThatOfTheOwnerUnlessALaterManifestIsLost() {
		Timeline owner = timeline(manifest(2, LATER, 0), 5);
		assertThat(catalog(lost(1, 5), owner, timeline(manifest(3, COPY, 0), 99)).find(RestorePoint.LATEST))
			.isEqualTo(owner);
		assertThat(catalog(owner, lost(3, 30)).find(RestorePoint.LATEST).name()).isEqualTo(name(3));
	}

	@Test
	void restoredDataIsAboveAMillionRevisionsForEachSecondSinceTheEnd() {
		Catalog catalog = catalog(timeline(manifest(1, LATER, 0), 5));
		assertThat(catalog.safeRevision(at(0))).isEqualTo(20 + EpochHistory.REVISION_MARGIN);
		assertThat(catalog.safeRevision(at(1).plusSeconds(2))).isEqualTo(2_000_020 + EpochHistory.REVISION_MARGIN);
	}

	@Test
	void aTimelineWithoutASnapshotOrWritesHasNoPoint() {
		Timeline first = timeline(manifest(1, OLD, 0), 5);
		assertThat(catalog(first, timeline(manifest(2, LATER, 1))).find(RestorePoint.LATEST)).isEqualTo(first);
		assertThat(catalog(first, timeline(manifest(2, OLD, 1)), timeline(manifest(3, LATER, 2), 12))
			.find(RestorePoints.at(5))).isEqualTo(first);
		Timeline blank = timeline(manifest(1, EpochHistory.BLANK, 0), 1);
		assertThat(catalog(blank).find(RestorePoint.LATEST)).isEqualTo(blank);
		assertRefused("No backup has",
				() -> catalog(blank, timeline(manifest(2, OLD, 1), 5)).find(RestorePoints.at(at(1))));
	}

	@Test
	void restoredDataReplacesAllHeads() {
		Timeline first = timeline(manifest(1, LATER, 0), 5);
		EpochHistory ofTwo = catalog(first, timeline(manifest(2, OTHER, 0), 12)).successor();
		assertThat(ofTwo.contains(LATER) && ofTwo.contains(OTHER) && !ofTwo.isUnused()).isTrue();
		assertThat(catalog(first).successor().isUnused()).isTrue();
		EpochHistory ofLost = catalog(first, lost(2, 30)).successor();
		assertThat(ofLost.contains(LATER)).isTrue();
		assertThat(ofLost).isNotEqualTo(catalog(first).successor());
	}

	private static void assertRefused(String reason, Runnable choice) {
		assertThatExceptionOfType(BackupException.class).isThrownBy(choice::run).withMessageContaining(reason);
	}

	private static List<String> heads(Manifest... all) {
		return Manifest.heads(List.of(all)).stream().map(Manifest::name).toList();
	}

	private static Catalog catalog(Timeline... timelines) {
		return new Catalog(BackupLocation.of("file:/backups"), List.of(timelines));
	}

	private static Timeline timeline(Manifest manifest, long... snapshotRevisions) {
		return new Timeline(manifest.name(), manifest, Map.of(),
				LongStream.of(snapshotRevisions).mapToObj((each) -> snapshot(manifest.name(), each)).toList(),
				List.of());
	}

	private static Timeline lost(int hour, long revision) {
		return new Timeline(name(hour), null, Map.of(), List.of(snapshot(name(hour), revision)), List.of());
	}

	private static BackupObject snapshot(String timeline, long revision) {
		return new BackupObject(timeline, true, revision, position(revision, Manifest.start(timeline)), "", "");
	}

	private static Manifest manifest(int hour, EpochHistory history, int parentHour) {
		return new Manifest(name(hour), new Manifest.Origin(name(parentHour), false), writer(history, hour, List.of()),
				new Manifest.Head(position(history.revision(), at(hour)), at(hour), 0), List.of(), null);
	}

	private static Manifest.Writer writer(EpochHistory history, int hour, List<String> rivals) {
		return new Manifest.Writer(7, Manifest.Writer.hash("token"), Manifest.Writer.hash("a"), history, rivals,
				Duration.ZERO, 0, at(hour), new BackupFormat(1, ""));
	}

	private static BackupOwner owner(long clusterId, String token, String name) {
		return new BackupOwner(clusterId, token, name, true, null, Clock.system());
	}

	private static TimedPosition position(long revision, Instant time) {
		return new TimedPosition(new StorePosition(revision, revision), time);
	}

	private static String name(int hour) {
		return BackupObject.TIME.format(at(hour)) + "-00000000";
	}

	private static Instant at(int hour) {
		return Instant.EPOCH.plus(Duration.ofHours(hour));
	}

}
