package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests which server writes which timeline, in orders of events that real servers rarely
 * have. The index of a change is its revision.
 */
class ArchiverTests {

	private static final EpochHistory OLD = EpochHistory.BLANK.then(0xa, 10, 0);

	private static final EpochHistory LATER = OLD.then(0xb, 20, 0);

	private static final EpochHistory OTHER = OLD.then(0xc, 30, 0);

	private final NavigableMap<String, byte[]> objects = new TreeMap<>();

	private final List<String> written = new ArrayList<>();

	private final Repository repository = new Repository(new MemoryLocation(this.objects, (writing) -> {
	}, this::noteWrite), BackupKeys.NONE);

	private final Logger logger = (Logger) LoggerFactory.getLogger(Archiver.class);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private Instant now = Instant.parse("2027-01-01T00:00:00Z");

	private Runnable afterWrite = () -> {
	};

	@BeforeEach
	void recordLog() {
		this.log.start();
		this.logger.addAppender(this.log);
	}

	@AfterEach
	void detachLog() {
		this.logger.detachAppender(this.log);
	}

	@Test
	void theLeaderArchivesAndAllMembersForgetWhatIsArchived() throws IOException {
		Node follower = new Node(OLD).follow().round();
		assertThat(this.objects).isEmpty();
		Node leader = new Node(OLD).round().reach(LATER).round();
		assertThat(new Segments(this.repository, leader.own().name()).after(10, Long.MAX_VALUE))
			.map((each) -> each.segment().index())
			.containsExactly(20L);
		assertThat(leader.own().head().bytesUntilSnapshot()).isNegative();
		assertThat(leader.released).isEqualTo(20);
		assertThat(follower.round().archiver.current()).as("while it lags").isNull();
		assertThat(follower.archiver.conflict()).isEmpty();
		this.written.clear();
		assertThat(follower.reach(LATER).round().released).isEqualTo(20);
		leader.round();
		assertThat(this.written).isEmpty();
		assertThat(logged(Level.WARN)).isEmpty();
	}

	@Test
	void aNewLeaderContinuesFromAManifestThatLacksEarlyUploads() throws IOException {
		Node leader = new Node(OLD).round();
		this.written.clear();
		leader.reach(OLD.then(0xb, 15, 0)).archiver.runEarly(true);
		leader.reach(LATER).archiver.runEarly(true);
		assertThat(this.written).hasSize(2).allMatch((name) -> name.contains(BackupObject.SEGMENTS));
		assertThat(leader.follow().round().released).isEqualTo(10);
		Node next = new Node(LATER.then(0xc, 25, 0)).round();
		assertThat(next.own().name()).isEqualTo(leader.own().name());
		assertThat(new Segments(this.repository, next.own().name()).after(10, Long.MAX_VALUE))
			.map((each) -> each.segment().index())
			.containsExactly(25L);
		assertThat(leader.reach(next.history).round().released).isEqualTo(25);
	}

	@Test
	void theNextRoundOrTheStopWritesTheManifestOfEarlyUploads() throws IOException {
		Node leader = new Node(OLD).round();
		leader.reach(OLD.then(0xb, 15, 0)).archiver.runEarly(true);
		assertThat(new Node(LATER).follow().round().released).isEqualTo(10);
		assertThat(leader.round().released).isEqualTo(15);
		leader.reach(LATER).archiver.runEarly(true);
		leader.archiver.finish();
		assertThat(this.repository.read(leader.own().name())).isEqualTo(leader.own());
		assertThat(leader.released).isEqualTo(20);
	}

	@Test
	void aServerThatLacksTheWritesOfTheOwnerArchivesNothingAndSaysSoOnce() throws IOException {
		Node owner = new Node(LATER).round();
		this.written.clear();
		Node other = new Node(OTHER).round().reach(OTHER.then(0xc, 31, 0)).round().round();
		assertThat(this.written).isEmpty();
		assertThat(other.archiver.conflict()).contains("Nothing is archived", "no known write", "may be serving",
				"discard-history=" + LATER.branch(OTHER));
		assertThat(logged(Level.ERROR)).hasSize(1);
		this.objects.clear();
		assertThat(other.round().archiver.conflict()).isEmpty();
		assertThat(other.own().name()).isNotEqualTo(owner.own().name());
	}

	@Test
	void aTimelineWithoutAManifestThatIsAheadIsReported() throws IOException {
		Manifest lost = new Node(LATER).round().own();
		this.objects.put(new BackupObject(lost.name(), true, 0, lost.head().end(), BackupKeys.PLAIN, "0").name(),
				new byte[0]);
		this.objects.remove(Manifest.FOLDER + lost.name());
		Archiver behind = new Node(OLD).round().archiver;
		assertThat(behind.current()).isNull();
		assertThat(behind.conflict()).contains(lost.name(), "Nothing is archived", "discard-history=");
	}

	@Test
	void aHigherFormatLevelMakesASnapshotDue() throws IOException {
		Node leader = new Node(OLD).round();
		leader.archiver.update(leader.own().name(),
				(each) -> each.with(new Manifest.Head(each.head().end(), this.now, 1000)));
		assertThat(leader.round().own().head().bytesUntilSnapshot()).isEqualTo(1000);
		leader.level = 2;
		assertThat(leader.round().own().head().bytesUntilSnapshot()).isZero();
	}

	@Test
	void aCopyThatWritesTooBeginsItsOwnTimelineAndBothStayHeads() throws IOException {
		Node first = new Node(OLD).round();
		Node copy = new Node(OLD).round();
		Node follower = new Node(OLD).follow().round();
		first.reach(LATER).round();
		copy.reach(OTHER).round();
		assertThat(Catalog.readHeads(this.repository)).map(TimelineHead::history).containsExactly(LATER, OTHER);
		assertThat(copy.own().writer().rivals()).containsExactly(first.own().name());
		assertThat(copy.archiver.conflict()).contains(first.own().name(), "does not choose");
		assertThat(first.round().archiver.conflict()).contains(copy.own().name());
		assertThat(first.own().writer().rivals()).containsExactly(copy.own().name());
		assertThat(follower.reach(LATER).round().archiver.conflict()).contains(copy.own().name());
	}

	@Test
	void aTimelineIsNotContinuedWithTheWritesOfItsRival() throws IOException {
		Node idle = new Node(OLD).round();
		Node rival = new Node(LATER).forget().round();
		assertThat(idle.round().own().writer().rivals()).containsExactly(rival.own().name());
		assertThat(new Node(OLD).follow().round().own()).isEqualTo(idle.own());
		this.objects.put(Manifest.FOLDER + rival.own().name(), bytes(rival.own()
			.with(new Manifest.Head(new TimedPosition(new StorePosition(21, 20), this.now), this.now, 0))));
		assertThat(new Node(LATER).follow().round().archiver.current()).isNull();
	}

	@Test
	void aLeaderThatLacksTheNextChangesBeginsAChild() throws IOException {
		Node leader = new Node(OLD).round();
		String parent = leader.own().name();
		leader.reach(LATER).forget().round();
		assertThat(leader.own().origin()).isEqualTo(new Manifest.Origin(parent, false));
		assertThat(leader.archiver.conflict()).isEmpty();
		assertThat(logged(Level.WARN)).singleElement().asString().contains("cannot be restored");
	}

	@Test
	void theParentIsTheNewestTimelineThatIsContinuedOrElseRestoredOrReplaced() throws IOException {
		String blank = new Node(EpochHistory.BLANK.withId(1)).round().own().name();
		Node first = new Node(OLD.withId(1)).forget().round();
		assertThat(first.own().origin().parent()).isEqualTo(blank);
		Node restored = new Node(EpochHistory.BLANK.replacing(OLD).then(0xd, 99, 0).withId(2));
		restored.restoredFrom = first.own().name();
		assertThat(restored.round().own().origin()).isEqualTo(new Manifest.Origin(first.own().name(), true));
		Node replacing = new Node(EpochHistory.BLANK.replacing(restored.history).then(0xe, 200, 0)).round();
		assertThat(replacing.own().origin()).isEqualTo(new Manifest.Origin(restored.own().name(), false));
	}

	@Test
	void aTimelineBeginsAndIsWrittenAfterAllOthersWhateverTheClockSays() throws IOException {
		Node leader = new Node(OLD).round();
		this.now = this.now.plusSeconds(60);
		Manifest first = leader.reach(LATER).round().own();
		assertThat(first.head().complete()).isEqualTo(this.now);
		this.now = Instant.EPOCH;
		Manifest second = leader.reach(recover(LATER)).round().own();
		assertThat(second.start()).isAfter(first.writer().time());
		leader.reach(leader.history.then(0xd, 101, 0)).round();
		assertThat(leader.own().writer().time()).isAfter(second.start());
		this.objects.remove(Manifest.FOLDER + second.name());
		assertThat(leader.round().own().start()).isAfter(second.start());
		assertThat(logged(Level.ERROR)).singleElement().asString().contains(second.name() + " has vanished");
	}

	@Test
	void aLateManifestOfAFormerLeaderIsReplaced() throws IOException {
		Node leader = new Node(OLD).round();
		Manifest old = leader.own();
		long sequence = leader.reach(LATER).round().own().writer().sequence();
		assertThat(sequence).isGreaterThan(old.writer().sequence());
		store(old, sequence + 5, 1);
		leader.round();
		assertThat(this.repository.read(old.name())).isEqualTo(leader.own());
		assertThat(leader.own().history()).isEqualTo(LATER);
		Manifest.Verified verified = new Manifest.Verified(this.now, 1, 0);
		store(leader.own().with(verified), leader.own().writer().sequence(), 1);
		assertThat(leader.round().own().verified()).isNull();
		store(leader.own().with(verified), leader.own().writer().sequence() + 1, 1);
		assertThat(leader.round().own().verified()).as("a later manifest").isEqualTo(verified);
	}

	@Test
	void aMemberNeverReturnsToAnEarlierTimeline() throws IOException {
		Node leader = new Node(OLD).round();
		Manifest first = leader.own();
		Manifest second = leader.reach(LATER).forget().round().own();
		this.objects.remove(Manifest.FOLDER + second.name());
		assertThat(leader.follow().round().own()).isEqualTo(second);
		assertThat(this.repository.read(first.name())).isEqualTo(first);
	}

	@Test
	void aLeaderCatchesUpBeforeItTakesItsTimelineForAnotherHistory() throws IOException {
		String timeline = new Node(LATER).round().own().name();
		Node lagging = new Node(OLD);
		lagging.meanwhile = () -> lagging.reach(LATER);
		assertThat(lagging.round().own().name()).isEqualTo(timeline);
	}

	@Test
	void aRoundEndsWithoutAWriteIfTheLeadershipOrTheHistoryIsLost() throws IOException {
		assertCancelled(() -> new Node(OLD).follow().archiver.run(true));
		assertThat(this.written).isEmpty();
		Node leader = new Node(OLD).round().reach(LATER);
		this.written.clear();
		leader.meanwhile = () -> leader.reach(recover(LATER));
		assertCancelled(leader::round);
		assertThat(this.written).isEmpty();
	}

	@Test
	void theOwnerAnswersEachProbeOnceAndResignsWhenItStops() throws IOException {
		Node leader = new Node(OLD).round();
		Manifest before = leader.own();
		assertThat(before.writer().nameHash()).isEmpty();
		this.objects.put("probe", new byte[] { 'a' });
		leader.archiver.answerProbe();
		leader.archiver.answerProbe();
		assertThat(leader.own().writer().sequence()).isEqualTo(before.writer().sequence() + 1);
		leader.archiver.resign();
		assertThat(Catalog.readHeads(this.repository)).map(TimelineHead::responseTime).containsExactly(Duration.ZERO);
	}

	@Test
	void aProbeDoesNotOverwriteTheManifestOfACopy() throws IOException {
		Node idle = new Node(OLD).round();
		Manifest ofCopy = new Node(LATER).round().own();
		this.objects.put("probe", new byte[] { 'a' });
		idle.archiver.answerProbe();
		assertThat(this.repository.read(ofCopy.name())).isEqualTo(ofCopy);
	}

	@Test
	void aFollowerThatStopsArchivesItsChangesButCannotSayThatTheyAreTheLast() throws IOException {
		Manifest before = new Node(OLD).round().own();
		this.now = this.now.plusSeconds(1);
		Node follower = new Node(LATER).follow();
		follower.changedAt = this.now.minusMillis(500);
		assertThat(follower.archiver.finish()).isEqualTo(this.repository.read(before.name()));
		assertThat(follower.own().head().position().index()).isEqualTo(20);
		assertThat(follower.own().head().complete()).isEqualTo(follower.changedAt);
	}

	@Test
	void aMemberThatStopsWithoutTheLastTimelineIsCoveredOrMustLead() throws IOException {
		assertThat(new Node(OLD).follow().archiver.finish()).isNull();
		Manifest first = new Node(OLD).archiver.finish();
		assertThat(first).isNotNull();
		Manifest second = new Node(recover(OLD)).round().own();
		this.written.clear();
		assertThat(new Node(OLD).follow().archiver.finish()).isEqualTo(second);
		assertThat(new Node(LATER).follow().archiver.finish()).isNull();
		this.objects.remove(Manifest.FOLDER + second.name());
		assertThat(new Node(OLD.withId(1)).follow().archiver.finish()).isEqualTo(first);
		assertThat(this.written).isEmpty();
	}

	@Test
	void onlyTheLeaderOfATimelineChangesItsManifest() throws IOException {
		Node leader = new Node(OLD).round();
		String timeline = leader.own().name();
		Manifest.Verified verified = new Manifest.Verified(this.now, 1, 0);
		assertThat(leader.archiver.update(timeline, (each) -> each.with(verified))).isEqualTo(leader.own())
			.isEqualTo(this.repository.read(timeline));
		assertThat(leader.own().verified()).isEqualTo(verified);
		assertCancelled(() -> new Node(OLD).follow().round().archiver.update(timeline, (each) -> each));
		assertCancelled(() -> leader.reach(recover(OLD)).archiver.update(timeline, (each) -> each));
	}

	@Test
	void anotherFormatEndsTheRoundsOnlyIfItIsNewerThanAllThatIsKnown() throws IOException {
		Manifest old = new Node(OLD).round().own();
		store(old, 1, 99);
		this.now = this.now.minusSeconds(1);
		assertThatExceptionOfType(UnsupportedFormatException.class).isThrownBy(() -> new Catalog(this.repository));
		Node leader = new Node(LATER).round().round();
		assertThat(new Catalog(this.repository).timelines()).hasSize(2);
		assertThat(logged(Level.WARN)).singleElement().asString().contains(old.name() + " is left alone");
		store(new Node(recover(LATER)).round().own(), 1, 99);
		assertThatExceptionOfType(UnsupportedFormatException.class).isThrownBy(leader::round);
	}

	@Test
	void aTimelineWithoutAManifestOnlyStopsDataWithALowerRevision() throws IOException {
		String first = new Node(OLD).round().own().name();
		Manifest lost = new Node(recover(OLD)).round().own();
		BackupObject snapshot = new BackupObject(lost.name(), true, 100, lost.head().end(), BackupKeys.PLAIN, "0");
		this.objects.put(snapshot.name(), new byte[0]);
		this.objects.remove(Manifest.FOLDER + lost.name());
		assertThat(new Node(LATER.withId(1)).round().archiver.current()).isNull();
		this.objects.remove(Manifest.FOLDER + first);
		assertThat(new Node(lost.history()).round().own().name()).isGreaterThan(lost.name());
		assertThat(logged(Level.WARN)).anyMatch((line) -> line.contains(lost.name() + " is missing"));
	}

	@Test
	void theFirstWriteToAnUnusedTimelineIsNoticedInTheNextRound() throws IOException {
		Node owner = new Node(OLD).round();
		Node unused = new Node(recover(OLD)).round();
		owner.reach(LATER).round();
		assertThat(owner.archiver.conflict()).isEmpty();
		unused.reach(written(unused.history)).round();
		assertThat(owner.round().archiver.conflict()).contains(unused.own().name());
	}

	@Test
	void otherTimelinesAreReadAgainAfterThirtyRoundsAndDuringAConflict() throws IOException {
		Node former = new Node(OLD).round();
		Node owner = new Node(written(recover(OLD))).round();
		former.reach(LATER).round();
		for (int round = 1; round < 30; round++) {
			assertThat(owner.round().archiver.conflict()).isEmpty();
		}
		assertThat(owner.round().archiver.conflict()).contains("may be serving");
		former.archiver.resign();
		assertThat(owner.round().archiver.conflict()).contains("not serving");
	}

	@Test
	void aNewTimelineKnowsTheLatestWritesOfItsRivals() throws IOException {
		Node owner = new Node(OLD).round();
		Node copy = new Node(OLD).round();
		owner.reach(LATER).round();
		assertThat(copy.reach(recover(OLD)).round().own().writer().rivals()).containsExactly(owner.own().name());
	}

	@Test
	void aRoundArchivesTheEarlierChangesAndEndsAlthoughClientsKeepWriting() throws IOException {
		Node leader = new Node(OLD);
		leader.changedAt = this.now.minusSeconds(1);
		this.afterWrite = () -> leader.reach(leader.history.then(0xa, leader.history.revision() + 1, 0));
		assertThat(leader.round().own().head().position().revision()).isEqualTo(11);
		assertThat(leader.own().head().complete()).isEqualTo(leader.changedAt);
	}

	@Test
	void aMemberThatDoesNotServeOnlyReads() throws IOException {
		Node leader = new Node(OLD).round();
		Archiver waiting = new Node(OLD).archiver;
		waiting.poll();
		leader.reach(LATER).round();
		waiting.poll();
		assertThat(waiting.foundRevision()).isEqualTo(20);
	}

	private static EpochHistory recover(EpochHistory history) {
		return history.after(RecoveryRequest.newBuilder().setId(0xf).setRevision(100).build());
	}

	/** Returns a recovered history after the first write of a client. */
	private static EpochHistory written(EpochHistory unused) {
		return new EpochHistory(unused.epochs().toBuilder().clearLastClientWrite().build()).then(0xd, 101, 0);
	}

	private static void assertCancelled(ThrowingCallable step) {
		assertThatExceptionOfType(CancellationException.class).isThrownBy(step);
	}

	private void noteWrite(String name) {
		this.written.add(name);
		this.afterWrite.run();
	}

	private void store(Manifest manifest, long sequence, int level) {
		Manifest.Writer was = manifest.writer();
		Manifest next = manifest
			.with(new Manifest.Writer(was.clusterId(), was.tokenHash(), was.nameHash(), was.history(), was.rivals(),
					was.responseTime(), sequence, was.time(), new BackupFormat(level, was.format().version())));
		this.objects.put(Manifest.FOLDER + next.name(), bytes(next));
	}

	private static byte[] bytes(Manifest manifest) {
		return manifest.toText().getBytes(StandardCharsets.UTF_8);
	}

	private List<String> logged(Level level) {
		return this.log.list.stream()
			.filter((event) -> event.getLevel().equals(level))
			.map(ILoggingEvent::getFormattedMessage)
			.toList();
	}

	/**
	 * A member with a history, but without data. It leads unless it is told to follow.
	 */
	private final class Node implements BackupSource, Clock {

		private final Archiver archiver = new Archiver(ArchiverTests.this.repository, this, Duration.ofSeconds(20));

		private EpochHistory history;

		private long term = 1;

		private int level = 1;

		private long released;

		private @Nullable String restoredFrom;

		private @Nullable Instant changedAt;

		/** Happens while the member catches up, or while its changes are read. */
		private Runnable meanwhile = () -> {
		};

		Node(EpochHistory history) {
			this.history = history;
		}

		Node follow() {
			this.term = 0;
			return this;
		}

		Node reach(EpochHistory next) {
			this.history = next;
			return this;
		}

		/** Drops the changes, as a snapshot from the leader does. */
		Node forget() {
			release(position());
			return this;
		}

		Node round() throws IOException {
			this.archiver.run(this.term != 0);
			return this;
		}

		Manifest own() {
			return requireNonNull(this.archiver.current());
		}

		@Override
		public BackupOwner owner() {
			return new BackupOwner(7, "token", "name", false, null, this);
		}

		@Override
		public long nanoTime() {
			return 0;
		}

		@Override
		public Instant now() {
			return ArchiverTests.this.now;
		}

		@Override
		public @Nullable String restoredFrom() {
			return this.restoredFrom;
		}

		@Override
		public EpochHistory history() {
			return this.history;
		}

		@Override
		public void catchUp() {
			this.meanwhile.run();
		}

		@Override
		public long leadingTerm() {
			return this.term;
		}

		@Override
		public int formatLevel() {
			return this.level;
		}

		@Override
		public StorePosition position() {
			return new StorePosition(this.history.revision(), this.history.revision());
		}

		@Override
		public @Nullable Backlog backlog(StorePosition after) {
			return (position().index() > after.index()) ? new Backlog(now(), 1) : null;
		}

		@Override
		public @Nullable Changes changes(StorePosition after, long maxBytes) {
			this.meanwhile.run();
			TimedPosition end = new TimedPosition(position(), (this.changedAt != null) ? this.changedAt : now());
			return (after.index() >= this.released) ? new NoContent(List.of(end)) : null;
		}

		@Override
		public void release(StorePosition archived) {
			this.released = Math.max(this.released, archived.index());
		}

		@Override
		public boolean postponeRelease() {
			return true;
		}

		@Override
		public State pin() {
			throw new UnsupportedOperationException("an archiver takes no snapshots");
		}

	}

	private record NoContent(List<TimedPosition> timedPositions) implements BackupSource.Changes {

		@Override
		public void forEach(Consumer<StoredChange> consumer) {
			// Only the positions matter.
		}

		@Override
		public void close() {
			// Nothing is held.
		}

	}

}
