package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.report.KvBackupStatus;
import dev.kvserver.testing.KeyLayoutPage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a running server uploads, also while its location fails. */
class ArchiveTests extends BackupFixture {

	@ParameterizedTest
	@NullSource
	@ValueSource(strings = "data")
	void keysLeasesAndUsersAreArchived(@Nullable String name) {
		KvServer server = startVerified(name);
		grant(server, 7);
		server.store().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("held")).setLease(7).build()).join();
		long revision = put(server, "a", "1");
		StoreContent.addUser(server, "alice");
		StoreContent before = StoreContent.of(server);
		server.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build()).join();
		grant(server, 8);
		awaitArchived(server);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
		assertThat(restored(RestorePoints.at(revision))).isEqualTo(before);
		assertThat(before.leases()).containsOnly(7L);
		assertThat(before.users()).containsOnly("alice");
	}

	@Test
	void aUserThatWasDeclaredAfterTheSnapshotIsRestoredAsDeclared() {
		AuthDeclaration root = AuthDeclaration.ENABLED.withUser("root", DeclaredUser.NO_PASSWORD);
		AuthOptions auth = AuthOptions.builder().bcryptCost(4).build();
		startVerified("data").close();
		archive(start(server("data", this.options)
			.auth(auth.toBuilder().declaration(root.withUser("app", DeclaredUser.NO_PASSWORD)).build())), "a", "1");
		Path file = newFile();
		backups().restore(RestorePoint.LATEST, file, true);
		// Authentication is only disabled if a declaration is known to have enabled it.
		KvServer restored = start(server(null, null).restore(RestoreOptions.builder(file).backup("test").build())
			.auth(auth.toBuilder().declaration(AuthDeclaration.DISABLED).build()));
		assertThat(StoreContent.of(restored).users()).containsOnly("root", "app");
	}

	@Test
	void keysAreThoseOfTheKeyLayoutPage() throws Exception {
		archive(startVerified(null), "a", "1");
		KeyLayoutPage.assertDescribes("Backups", List.copyOf(this.location.written));
	}

	@Test
	void anIdleStoreUploadsNothingEvenIfItIsVerifiedAndRestarted() {
		KvServer server = startVerified("data");
		archive(server, "a", "1");
		verifyAfter(server, Duration.ofHours(6));
		this.location.awaitRounds(2);
		this.location.written.clear();
		verifyAfter(server, Duration.ofHours(6));
		assertThat(this.location.written).isEmpty();
		server.close();
		awaitArchived(start("data"));
		this.location.awaitRounds(3);
		// The manifest notes the stop, the start, and the verification of the new
		// process.
		assertThat(this.location.written).allMatch((name) -> name.startsWith(Manifest.FOLDER))
			.hasSizeLessThanOrEqualTo(3);
	}

	@Test
	@Tag("integration")
	void theLastChangesAreArchivedWhenTheServerStops() {
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
		KvServer server = startVerified("data");
		put(server, "a", "1");
		server.close();
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a");
	}

	@Test
	@Tag("integration")
	void anOutageIsReportedAndLeavesNoGapInSpiteOfARestartAndACompaction() {
		KvServer first = startVerified("data");
		this.location.failAll();
		long revision = put(first, "a", "1");
		grant(first, 7);
		StoreContent early = StoreContent.of(first);
		put(first, "a", "2");
		KvBackupStatus status = awaitStatus(first,
				(each) -> !each.problems().isEmpty() && !each.unarchived().isZero() && each.failures() > 0);
		assertThat(status.problems()).anyMatch((problem) -> problem.contains("The bucket does not respond"));
		first.close();
		KvServer server = start("data");
		for (int i = 0; i < 3; i++) {
			put(server, "a", "3");
			server.admin().compact();
		}
		this.location.recover();
		awaitStatus(server, (each) -> each.problems().isEmpty() && each.unarchived().isZero());
		assertThat(backups().list()).hasSize(1);
		assertThat(restored(RestorePoints.at(revision))).isEqualTo(early);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
	}

	@Test
	@Tag("integration")
	void compactionThatNeedsTheSpaceDuringAnOutageBeginsANewTimeline() {
		KvServer server = start(server(null, this.options)
			.store(StoreOptions.builder().backup(this.options).quotaBytes(8 << 20).build())
			.earlyCompaction(true));
		awaitStatus(server, (each) -> each.lastVerified() != null);
		long revision = archive(server, "a", "1");
		String timeline = status(server).timeline();
		this.location.failAll();
		IntStream.range(0, 40).forEach((i) -> put(server, "large", "x".repeat(1 << 20)));
		this.location.recover();
		awaitStatus(server, (each) -> !each.timeline().equals(timeline) && each.lastVerified() != null);
		assertThat(backups().list()).extracting(TimelineSummary::parent).containsExactly("", timeline);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
		assertThat(restored(RestorePoints.at(revision)).keys()).containsOnlyKeys("a");
		assertThatThrownBy(() -> restored(RestorePoints.at(revision + 5)))
			.hasMessageContaining("No backup has revision 7");
	}

	@Test
	@Tag("integration")
	void changesOfLeasesDoNotFillTheStoreDuringAnOutage() {
		KvServer server = start(server(null, this.options)
			.store(StoreOptions.builder().backup(this.options).quotaBytes(200_000).build()));
		String timeline = awaitArchived(server).timeline();
		this.location.failAll();
		for (int id = 1; id <= 2_000; id++) {
			grant(server, id);
			server.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()).join();
		}
		grant(server, 7);
		this.location.recover();
		awaitStatus(server, (each) -> !each.timeline().equals(timeline) && each.lastVerified() != null);
		assertThat(restored(RestorePoint.LATEST).leases()).containsOnly(7L);
	}

	@Test
	@Tag("integration")
	void aLocationThatHangsHoldsNeitherWritesNorCompactionsNorTheStop() {
		KvServer server = startVerified("data");
		CountDownLatch hanging = new CountDownLatch(1);
		CountDownLatch end = new CountDownLatch(1);
		this.location.before = (operation, name) -> {
			if (operation.equals("put")) {
				hanging.countDown();
				Uninterruptibles.awaitUninterruptibly(end);
				throw FaultyLocation.outage();
			}
		};
		put(server, "a", "1");
		Uninterruptibles.awaitUninterruptibly(hanging);
		put(server, "a", "2");
		server.admin().compact();
		server.admin().defragment("default");
		this.offset = Duration.ofMinutes(1);
		assertThat(status(server).problems()).singleElement().asString().contains("have not been archived for");
		// The error does not depend on the clock.
		this.offset = Duration.ofDays(-1);
		server.close();
		assertThat(logged(Level.ERROR)).anyMatch((line) -> line.contains("stops at revision 3"));
		assertThat(get(start(server("data", null)), "a")).isEqualTo("2");
		end.countDown();
	}

	@Test
	@Tag("more-integration")
	void randomFailuresUnderLoadLoseNothingAndRaiseNoFalseAlarm() {
		this.options = this.options.toBuilder()
			.snapshotInterval(Duration.ofMillis(100))
			.verifyInterval(Duration.ofMillis(50))
			.build();
		KvServer server = startVerified("data");
		this.location.before = (operation, name) -> failSometimes();
		this.location.afterPut = (name) -> failSometimes();
		Set<Instant> verified = ConcurrentHashMap.newKeySet();
		IntStream.range(0, 4).mapToObj((writer) -> CompletableFuture.runAsync(() -> {
			for (long id = writer + 1L; verified.size() < 6; id += 4) {
				long revision = put(server, "key" + id % 50, "value" + id);
				grant(server, id);
				server.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()).join();
				if (id % 400 == 1) {
					server.admin().compact(revision);
				}
				KvBackupStatus status = status(server);
				assertThat(status.problems()).allMatch((problem) -> problem.endsWith("The bucket does not respond"));
				verified.add(requireNonNull(status.lastVerified()));
			}
		}, (task) -> new Thread(task).start())).toList().forEach(CompletableFuture::join);
		awaitArchived(server);
		StoreContent expected = StoreContent.of(server);
		server.close();
		assertThat(backups().list()).hasSize(1);
		assertThat(backups().verify(null).content().keys()).isEqualTo(expected.keys().size());
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(expected);
	}

	private static void failSometimes() {
		if (ThreadLocalRandom.current().nextInt(40) == 0) {
			throw FaultyLocation.outage();
		}
	}

	@Test
	void changesWhileBackupsWereOffBeginANewTimeline() {
		startVerified("data").close();
		try (KvServer without = start(server("data", null))) {
			grant(without, 7);
		}
		awaitArchived(start("data"));
		assertThat(backups().list()).hasSize(2);
		assertThat(restored(RestorePoint.LATEST).leases()).containsOnly(7L);
	}

	@Test
	@Tag("integration")
	void anOlderCopyOfTheDataDoesNotContinueTheTimeline() throws IOException {
		startVerified("data").close();
		copy("data", "copy");
		KvServer original = start("data");
		archive(original, "a", "original");
		String timeline = status(original).timeline();
		original.close();
		// The copy passes the revision of the original before it sees the backups.
		this.location.failAll();
		KvServer copy = start("copy");
		put(copy, "b", "copy");
		put(copy, "c", "copy");
		this.location.recover();
		String branch = branchIn(
				awaitStatus(copy, (each) -> each.problems().toString().contains("Nothing is archived")));
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a");
		copy.close();
		awaitArchived(start(discarding(server("copy", this.options), List.of(branch))));
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("b", "c");
		assertThat(restored(RestorePoints.latestIn(timeline)).keys()).containsOnlyKeys("a");
	}

	@Test
	void anErasedLocationIsFilledAgain() throws IOException {
		KvServer server = startVerified("data");
		archive(server, "a", "1");
		String timeline = status(server).timeline();
		this.location.failAll();
		this.location.awaitRounds(1);
		erase("bucket/timelines");
		erase("bucket/" + timeline);
		initialize(bucket());
		this.location.recover();
		awaitStatus(server, (each) -> !each.timeline().equals(timeline) && each.lastVerified() != null);
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a");
	}

	@Test
	void aSnapshotIsEtcdsFileInZstandard() throws IOException {
		KvServer server = startVerified("data");
		archive(server, "a", "1");
		verifyAfter(server, Duration.ofHours(6));
		BackupObject snapshot = objects().stream()
			.filter((each) -> each.snapshot() && each.revision() == 2)
			.findAny()
			.orElseThrow();
		Path file = newFile();
		try (InputStream in = new ZstdInputStreamNoFinalizer(Files.newInputStream(file(snapshot)))) {
			Files.copy(in, file);
		}
		assertThat(get(start(server("other", null).restore(RestoreOptions.of(file))), "a")).isEqualTo("1");
	}

}
