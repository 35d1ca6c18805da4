package dev.kvserver.backup.internal;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

import com.google.common.hash.Hashing;
import dev.kvserver.api.Clock;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import dev.kvserver.server.options.ClusterOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The choice among timelines, which are named by the hours at which they begin. */
class CatalogTests {

	private static final EpochHistory OLD = EpochHistory.BLANK.then(0xa, 10, 0);

	private static final EpochHistory LATER = OLD.then(0xb, 20, 0);

	private static final EpochHistory OTHER = OLD.then(0xc, 15, 0);

	private static final EpochHistory COPY = EpochHistory.BLANK.replacing(OLD).unusedAfter(OLD).then(0xd, 99, 1);

	private final List<Boolean> accesses = new ArrayList<>();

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
		Manifest blankRival = manifest(2, OLD, 0).with(writer(EpochHistory.BLANK, 2, List.of(name(1))));
		assertThat(heads(manifest(1, COPY, 0), blankRival)).containsExactly(name(1));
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
	void restoredDataIsAboveTheRevisionsOfEachSecondSinceTheEnd() {
		Catalog catalog = catalog(timeline(manifest(1, LATER, 0), 5));
		assertThat(catalog.safeRevision(at(0))).isEqualTo(20 + EpochHistory.REVISION_MARGIN);
		assertThat(catalog.safeRevision(at(1).plusSeconds(2))).isEqualTo(200_020 + EpochHistory.REVISION_MARGIN);
	}

	@Test
	void aTimelineWithoutASnapshotOrWritesHasNoRestorePoint() {
		Timeline first = timeline(manifest(1, OLD, 0), 5);
		assertThat(catalog(first, timeline(manifest(2, LATER, 1))).find(RestorePoint.LATEST)).isEqualTo(first);
		assertThat(catalog(first, timeline(manifest(2, OLD, 1)), timeline(manifest(3, LATER, 2), 12))
			.find(RestorePoints.at(5))).isEqualTo(first);
		assertRefused("There is no backup", () -> catalog(timeline(manifest(1, OLD, 0))).find(RestorePoint.LATEST));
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

	@Test
	void aTimelineThatNamesItselfAsItsParentHasNone() {
		assertRefused("No backup has", () -> catalog(timeline(manifest(1, OLD, 1), 5)).find(RestorePoints.at(4)));
	}

	@Test
	void aRefusalListsTheTenNewestRanges() {
		List<Timeline> timelines = new ArrayList<>();
		for (int hour = 1; hour <= 11; hour++) {
			timelines.add(lost(hour, 5));
			assertThat(catalog(timelines.toArray(Timeline[]::new)).refusal("No")).hasMessageContaining(name(hour))
				.hasMessageEndingWith((hour <= 10) ? name(1) : name(2) + "; and older ones");
		}
	}

	@Test
	void theHeadsAreReadWithoutAListOfAllObjectsIfNoManifestIsLost() {
		Manifest manifest = manifest(1, LATER, 0);
		assertThat(readHeads(timeline(manifest, 5))).containsExactly(manifest.asHead());
		assertThat(this.accesses).as("the folders, the names of the manifests, and one of them").hasSize(3);
	}

	@Test
	void aLostTimelineMayHaveWritesUnlessItOnlyShowsARestore() {
		Timeline first = timeline(manifest(1, LATER, 0), 5);
		long raised = 20 + EpochHistory.REVISION_MARGIN;
		BackupObject unused = new BackupObject(name(2), true, 0, position(raised, at(2)), BackupKeys.PLAIN, "0");
		Timeline restored = timeline(name(2), null, List.of(unused));
		assertThat(readHeads(first, restored)).singleElement()
			.matches((head) -> !head.damaged() && !head.isAheadOf(LATER) && head.isAheadOf(OLD));
		assertThat(readHeads(lost(1, 20), restored)).map(TimelineHead::name).containsExactly(name(1));
		assertThat(readHeads(first, lost(2, raised))).map(TimelineHead::damaged).containsExactly(true);
		BackupObject segment = new BackupObject(name(2), false, raised, position(raised + 1, at(2)), BackupKeys.PLAIN,
				"0");
		assertThat(readHeads(List.of(segment), first)).as("before its first snapshot")
			.map(TimelineHead::damaged)
			.containsExactly(true);
		for (BackupObject later : List.of(segment, snapshot(name(2), raised + 1))) {
			assertThat(readHeads(List.of(later), first, restored)).map(TimelineHead::damaged).containsExactly(true);
		}
	}

	@Test
	void aManifestIsOnlyReadIfItIsIntactAndHasItsName() {
		List<BackupObject> snapshots = List.of(snapshot(name(1), 5), snapshot(name(1), 7));
		Manifest manifest = manifest(1, OLD, 0).with(snapshots).with(new Manifest.Verified(at(2), 7, 5));
		assertThat(Manifest.parse(name(1), manifest.toText())).isEqualTo(manifest);
		assertThat(manifest.newestSnapshot()).isEqualTo(snapshots.get(1));
		assertThat(Manifest.parse(name(2), manifest.toText())).isNull();
		assertThat(Manifest.parse(name(1), manifest.toText().replace("revision=10", "revision=11"))).isNull();
	}

	@Test
	void aManifestWithAnInvalidLineIsDamagedDespiteItsChecksum() {
		Manifest manifest = manifest(1, OLD, 0).with(List.of(snapshot(name(1), 5)));
		String content = manifest.toText().replaceFirst("checksum=.*\n", "");
		assertThat(parseWithChecksum(content)).isEqualTo(manifest);
		assertThat(parseWithChecksum(content + "index=1\n")).isNull();
		assertThat(parseWithChecksum(content.replaceFirst("parent=.*\n", ""))).isNull();
		for (String key : List.of("epochs=", "index=", "written=", "response-time=", "snapshot.0=")) {
			assertThat(parseWithChecksum(content.replace(key, key + "?"))).as(key).isNull();
		}
	}

	private static @Nullable Manifest parseWithChecksum(String content) {
		return Manifest.parse(name(1),
				content + "checksum=" + Hashing.sha256().hashString(name(1) + content, StandardCharsets.UTF_8) + "\n");
	}

	private List<TimelineHead> readHeads(Timeline... timelines) {
		return readHeads(List.of(), timelines);
	}

	private List<TimelineHead> readHeads(List<BackupObject> further, Timeline... timelines) {
		NavigableMap<String, byte[]> objects = new TreeMap<>();
		further.forEach((each) -> objects.put(each.name(), new byte[0]));
		for (Timeline timeline : timelines) {
			timeline.snapshots().forEach((each) -> objects.put(each.name(), new byte[0]));
			Manifest manifest = timeline.manifest();
			if (manifest != null) {
				objects.put(Manifest.FOLDER + manifest.name(), manifest.toText().getBytes(StandardCharsets.UTF_8));
			}
		}
		return Catalog.readHeads(new Repository(new MemoryLocation(objects, this.accesses::add, (name) -> {
		}), BackupKeys.NONE));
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
		return timeline(manifest.name(), manifest,
				LongStream.of(snapshotRevisions).mapToObj((each) -> snapshot(manifest.name(), each)).toList());
	}

	private static Timeline lost(int hour, long revision) {
		return timeline(name(hour), null, List.of(snapshot(name(hour), revision)));
	}

	private static Timeline timeline(String name, @Nullable Manifest manifest, List<BackupObject> snapshots) {
		Inventory found = new Inventory();
		snapshots.forEach((each) -> found.add(each, 1));
		return new Timeline(new Repository(BackupLocation.of("file:/backups"), BackupKeys.NONE), name, manifest, found);
	}

	private static BackupObject snapshot(String timeline, long revision) {
		return new BackupObject(timeline, true, revision, position(revision, Manifest.start(timeline)),
				BackupKeys.PLAIN, "0");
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
