package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.KvException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.report.KvBackupStatus;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Three members with the autopilot. */
class ClusterBackupTests extends BackupFixture {

	/** Each member has its own connection to the location. */
	private final Map<Integer, FaultyLocation> locations = new ConcurrentHashMap<>();

	private volatile boolean reachable = true;

	private Duration interval = Duration.ofMillis(100);

	private boolean autopilot = true;

	private boolean existing;

	private @Nullable String forced;

	private @Nullable RestoreOptions file;

	private List<String> discarded = List.of();

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeEach
	void createCluster() {
		this.cluster = new ServerCluster(this.directory, 3);
		this.cluster.openWith(this::open);
	}

	@AfterEach
	void closeCluster() {
		this.cluster.close();
	}

	@Test
	@Tag("more-integration")
	void underLoadAndKillsOfTheLeaderEveryRevisionEqualsTheModel() {
		long seed = Long.getLong("kv.seed", System.nanoTime());
		SplittableRandom random = new SplittableRandom(seed);
		startMembers(0, 1, 2);
		awaitStatus(member(awaitLeader()), (status) -> status.lastVerified() != null);
		StoreModel model = new StoreModel(random.split(), () -> this.cluster.connected().iterator().next());
		AtomicBoolean stopped = new AtomicBoolean();
		CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
			while (!stopped.get()) {
				model.write();
			}
		});
		for (int kills = 0; kills < Integer.getInteger("kv.kills", 4); kills++) {
			int leader = awaitLeader();
			long revision = model.revision() + 100;
			// Each leader has archived a part of its changes, and not the rest.
			awaitStatus(member(leader), (status) -> status.archivedRevision() > revision || load.isDone());
			location(leader).failAll();
			long more = model.revision() + random.nextInt(50);
			await("more writes").until(() -> model.revision() > more || load.isDone());
			kill(leader);
			awaitLeader();
			startMembers(leader);
			this.offset = this.offset.plusMinutes(40);
		}
		stopped.set(true);
		load.join();
		KvServer leader = member(awaitLeader());
		// A follower may have acknowledged the last write before the leader applied it.
		await("the last write").until(() -> leader.status().revision() >= model.revision());
		awaitArchived(leader);
		assertThat(backups().list()).as("timelines with seed %d", seed).hasSize(1);
		random.longs(100, 1, model.revision() + 1)
			.forEach((revision) -> assertThat(restored(RestorePoints.at(revision)))
				.as("revision %d with seed %d", revision, seed)
				.isEqualTo(model.at(revision)));
		assertThat(backups().verify(null).revision()).isEqualTo(model.revision());
		assertThat(verifyAfter(leader, Duration.ofHours(6)).problems()).isEmpty();
		this.cluster.connected()
			.forEach((member) -> awaitStatus(member, (status) -> status.archivedRevision() == model.revision()));
	}

	@Test
	@Tag("more-integration")
	void newLeaderArchivesWhatWasCompactedBeforeTheFailover() {
		startMembers(0, 1, 2);
		int leader = awaitLeader();
		awaitStatus(member(leader), (status) -> status.lastVerified() != null);
		location(leader).failAll();
		long early = put(member(leader), "key", "early");
		StoreContent expected = StoreContent.of(member(leader));
		long last = put(member(leader), "key", "last");
		member(leader).store().compact(CompactionRequest.newBuilder().setRevision(last).build()).join();
		await("the compaction")
			.until(() -> this.cluster.connected().stream().allMatch((each) -> each.status().compactRevision() == last));

		kill(leader);

		awaitStatus(member(awaitLeader()), (status) -> status.archivedRevision() >= last);
		assertThat(backups().list()).hasSize(1);
		assertThat(restored(RestorePoints.at(early))).isEqualTo(expected);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@Tag("more-integration")
	void membersThatAllStopUnderLoadArchiveEachAcknowledgedWrite(boolean autopilot) {
		this.autopilot = autopilot;
		startWithRareRounds();
		Set<String> acknowledged = ConcurrentHashMap.newKeySet();
		List<CompletableFuture<Void>> writers = this.cluster.connected().stream().map((member) -> inThread(() -> {
			while (true) {
				String key = UUID.randomUUID().toString();
				put(member, key, "1");
				acknowledged.add(key);
			}
		})).toList();
		await("writes").until(() -> acknowledged.size() > 50);
		this.cluster.connected()
			.stream()
			.map((member) -> inThread(member::close))
			.toList()
			.forEach(CompletableFuture::join);
		writers.forEach((writer) -> assertThat(writer).failsWithin(TIMEOUT));
		assertThat(restored(RestorePoint.LATEST).keys().keySet()).containsAll(acknowledged);
		assertThat(backups().verify(null).content().keys()).isGreaterThan(50);
		assertThat(logged(Level.ERROR)).isEmpty();
	}

	@Test
	@Tag("more-integration")
	void membersThatStopInTurnArchiveTheirWritesEvenIfAnOlderManifestArrivesLast() {
		int leader = startWithRareRounds();
		KvServer first = member((leader + 1) % 3);
		putAndApply(first, "a");
		first.close();
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a");
		startMembers((leader + 1) % 3);
		awaitVoters();
		putAndApply(member((leader + 1) % 3), "b");
		CountDownLatch packed = new CountDownLatch(1);
		location((leader + 1) % 3).before = (operation, name) -> {
			if (operation.equals("put") && packed.getCount() > 0) {
				packed.countDown();
				putAndApply(member((leader + 2) % 3), "c");
				member((leader + 2) % 3).close();
			}
		};
		member((leader + 1) % 3).close();
		assertThat(logged(Level.ERROR)).isEmpty();
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a", "b", "c");
	}

	@Test
	@Tag("more-integration")
	void aMemberThatCannotArchiveItsWritesWhenItStopsLogsAnError() {
		int follower = (startWithRareRounds() + 1) % 3;
		long revision = put(member(follower), "a", "1");
		kill(follower);
		assertThat(logged(Level.ERROR)).anyMatch((line) -> line.contains("stops at revision " + revision));
	}

	@Test
	@Tag("more-integration")
	void aMemberThatStopsBehindTheBackupLogsNoError() {
		int leader = startWithRareRounds();
		KvServer behind = member((leader + 1) % 3);
		put(behind, "a", "1");
		this.cluster.isolate((leader + 1) % 3);
		put(member((leader + 2) % 3), "b", "1");
		member((leader + 2) % 3).close();
		location((leader + 1) % 3).written.clear();
		behind.close();
		assertThat(location((leader + 1) % 3).written).isEmpty();
		assertThat(logged(Level.ERROR)).isEmpty();
	}

	/** Only a stop or a new leader archives changes. Returns the leader. */
	private int startWithRareRounds() {
		this.interval = Duration.ofHours(1);
		startMembers(0, 1, 2);
		int leader = this.autopilot ? awaitVoters() : awaitLeader();
		awaitStatus(member(leader), (status) -> status.lastVerified() != null);
		return leader;
	}

	private static CompletableFuture<Void> inThread(Runnable task) {
		return CompletableFuture.runAsync(task, (each) -> new Thread(each).start());
	}

	@Test
	@Tag("integration")
	void threeErasedMembersReturnWhenAllAreThereAndTheLocationResponds() throws IOException {
		KvServer leader = startWithKey();
		grant(leader, 7);
		StoreContent.addUser(leader, "alice");
		awaitArchived(leader);
		StoreContent content = StoreContent.of(leader);
		long clusterId = leader.status().clusterId();
		lose(0, 1, 2);
		this.reachable = false;
		startMembers(0, 1);
		this.cluster.awaitWarning(0, "restores no backup until it knows that app-2 has none");
		assertThat(location(0).listings).hasValue(0);
		startMembers(2);
		this.cluster.awaitWarning(0, "The bucket does not respond");
		this.locations.values().forEach(FaultyLocation::recover);
		KvServer restored = member(awaitVoters());
		this.cluster.connected().forEach((member) -> assertThat(StoreContent.of(member)).isEqualTo(content));
		assertThat(restored.status().clusterId()).isEqualTo(clusterId);
		assertThat(archive(restored, "b", "1")).isGreaterThan(1_000_000_000);
		List<TimelineSummary> timelines = backups().list();
		assertThat(timelines).extracting(TimelineSummary::parent).containsExactly("", timelines.get(0).name());
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a", "b");
	}

	@Test
	@Tag("more-integration")
	void stateExistingReplacesALostVolumeAndIsRemovedForAnAutomaticRestore() {
		startWithKey();
		this.existing = true;
		lose(2);
		startMembers(2);
		archive(member(awaitVoters()), "b", "1");
		assertThat(get(member(2), "a")).isEqualTo("1");
		this.cluster.stop(0, 1, 2);
		this.cluster.lose(0, 1, 2);
		startMembers(0);
		assertThatExceptionOfType(MembershipException.class).isThrownBy(() -> startMembers(1))
			.withMessageContaining("no member of the existing cluster");
		this.cluster.stop(0);
		this.existing = false;
		startMembers(0, 1, 2);
		archive(member(awaitVoters()), "c", "1");
		this.cluster.connected().forEach((member) -> assertThat(get(member, "b")).isEqualTo("1"));
	}

	@Test
	@Tag("more-integration")
	void aMemberWithDataAlwaysWins() throws IOException {
		startWithKey();
		kill(2);
		lose(0, 1);
		startMembers(0, 1);
		this.cluster.awaitWarning(0, "app-2 has none");
		startMembers(2);
		this.cluster.awaitWarning(0, "there is data on app-2");
		assertThat(location(0).listings).hasValue(0);
	}

	@Test
	@Tag("more-integration")
	void aMemberThatIsBehindTheBackupIsOnlyForcedWhenTheLossIsAccepted() throws IOException {
		startWithKey();
		get(member(0), "a");
		kill(0);
		long token = archive(member(awaitLeader()), "lock", "1");
		lose(1, 2);
		this.forced = "app-0";
		startMembers(0, 1, 2);
		this.discarded = List.of(branchIn(this.cluster.awaitWarning(0, "(revision " + token + ", last write")));
		assertThat(status(member(0)).archivedRevision()).isEqualTo(token);
		kill(0);
		startMembers(0);
		assertThat(archive(member(awaitVoters()), "b", "1")).isGreaterThan(token);
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a", "b");
	}

	@Test
	@Tag("more-integration")
	void oldCopiesOfAllVolumesDoNotServe() throws IOException {
		startWithKey();
		kill(0, 1, 2);
		for (int number = 0; number < 3; number++) {
			copy("app-" + number, "copy-" + number);
		}
		startMembers(0, 1, 2);
		long token = archive(member(awaitVoters()), "lock", "1");
		lose(0, 1, 2);
		for (int number = 0; number < 3; number++) {
			copy("copy-" + number, "app-" + number);
		}
		startMembers(0, 1, 2);
		this.discarded = List.of(branchIn(this.cluster.awaitWarning(0, "(revision " + token + ", last write")));
		assertThatExceptionOfType(KvException.class).isThrownBy(() -> get(member(0), "a"));
		kill(0);
		startMembers(0);
		assertThat(archive(member(awaitVoters()), "b", "1")).isGreaterThan(token);
	}

	@Test
	@Tag("more-integration")
	void forgottenFileIsNotServedWhileTheLocationIsAway() throws IOException {
		KvServer leader = startWithKey();
		Path snapshot = newFile();
		leader.saveSnapshot(snapshot);
		archive(leader, "a", "2");
		lose(0, 1, 2);
		this.file = RestoreOptions.of(snapshot);
		this.reachable = false;
		startMembers(0, 1, 2);
		this.cluster.awaitWarning(0, "waits until its backup location can be read");
		this.locations.values().forEach(FaultyLocation::recover);
		this.cluster.awaitWarning(0, "The backup has writes that this server lacks");
		// The restored data is now on the disks.
		kill(0, 1, 2);
		startMembers(0, 1, 2);
		this.cluster.awaitWarning(0, "waits until its backup location can be read");
		this.locations.values().forEach(FaultyLocation::recover);
		this.cluster.awaitWarning(0, "The backup has writes that this server lacks");
	}

	@Test
	@Tag("more-integration")
	void aWaitingMemberReportsAProblemUntilItHasEnded() {
		this.options = this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build();
		this.reachable = false;
		startMembers(1);
		awaitStatus(member(1), (status) -> status.failures() > 0);
		List<KvBackupStatus> beforeAttempts = new CopyOnWriteArrayList<>();
		location(1).before = (operation, name) -> {
			beforeAttempts.add(status(member(1)));
			throw FaultyLocation.outage();
		};
		location(1).awaitRounds(3);
		assertThat(beforeAttempts).isNotEmpty().noneMatch((status) -> status.problems().isEmpty());
		location(1).recover();
		awaitStatus(member(1), (status) -> status.problems().isEmpty());
	}

	@Test
	@Tag("more-integration")
	void anAutomaticRestoreNeedsTheAutopilot() {
		this.options = this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build();
		this.autopilot = false;
		assertThatIllegalArgumentException().isThrownBy(() -> startMembers(0))
			.withMessageContaining("with the autopilot");
	}

	/** A member that lags forwards the write, and only archives what it has applied. */
	private static void putAndApply(KvServer member, String key) {
		long revision = put(member, key, "1");
		await("the member").until(() -> member.status().revision() >= revision && member.health().reason().isEmpty());
	}

	private KvServer member(int number) {
		return this.cluster.get(number);
	}

	private FaultyLocation location(int number) {
		return requireNonNull(this.locations.get(number));
	}

	private KvServer startWithKey() {
		this.options = this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build();
		startMembers(0, 1, 2);
		KvServer leader = member(awaitVoters());
		archive(leader, "a", "1");
		return leader;
	}

	private void startMembers(int... numbers) {
		PeerOptions peers = PeerOptions.builder(this.cluster.peerUrls())
			.existing(this.existing)
			.autopilot(this.autopilot ? AutopilotOptions.builder().forcedMember(this.forced).build() : null)
			.build();
		IntStream.of(numbers).forEach((number) -> this.cluster.launch(number, peers));
	}

	private KvServer open(int number, KvServerOptions.Builder member) {
		FaultyLocation own = new FaultyLocation(bucket());
		if (!this.reachable) {
			own.failAll();
		}
		this.locations.put(number, own);
		BackupOptions backup = BackupOptions.builder(own)
			.interval(this.interval)
			.restore(this.options.restore())
			.build();
		String name = ServerCluster.name(number);
		return KvServer.open(discarding(server(name, backup).restore(this.file), this.discarded).name(name)
			.cluster(member.build().cluster())
			.build());
	}

	/** The members can neither hand over nor upload their last changes. */
	private void kill(int... numbers) {
		IntStream.of(numbers).forEach((number) -> location(number).failAll());
		this.cluster.isolate(numbers);
		this.cluster.stop(numbers);
	}

	private void lose(int... numbers) {
		kill(numbers);
		this.cluster.lose(numbers);
	}

	private int awaitLeader() {
		return await("a leader").until(() -> this.cluster.running().stream().filter((number) -> {
			KvBackupStatus status = member(number).backupStatus();
			return status != null && status.uploading();
		}).findAny(), Optional::isPresent).orElseThrow();
	}

	private int awaitVoters() {
		this.cluster.awaitVoters(3);
		return awaitLeader();
	}

}
