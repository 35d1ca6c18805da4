package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Which of several timelines a restore takes, and when it refuses to choose. */
class TimelineChoiceTests extends BackupFixture {

	@ParameterizedTest
	@NullSource
	@ValueSource(strings = "data")
	void aStartWithoutDataIsRefusedUntilItMayRestore(@Nullable String name) {
		write(startVerified(null), "old");
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start(name))
			.withMessageContainingAll("has no data", "'kv.backup.restore=if-empty'");
		assertThat(get(restoring(name), "k")).isEqualTo("old");
	}

	@Test
	void anOlderCopyIsRefusedUntilTheLaterWritesAreDiscarded() throws IOException {
		write(startVerified("data"), "old");
		copy("data", "copy");
		write(start("data"), "new");
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> restoring("copy"))
			.withMessageContainingAll("(revision 3, last write in the backup at some time before 2",
					"data here (revision 2, last write at or after 2",
					"not serving). To continue with the backup, which loses nothing");
		long revision;
		try (KvServer copy = startDiscarding(() -> server("copy", this.options))) {
			revision = copy.status().revision();
			assertThat(copy.status().compactRevision()).isEqualTo(revision).isGreaterThan(3);
			assertThat(awaitStatus(copy, (status) -> status.lastVerified() != null).problems()).isEmpty();
		}
		try (KvServer again = start("copy")) {
			assertThat(put(again, "other", "1")).isEqualTo(revision + 1);
		}
		assertThat(get(restoring(null), "k")).isEqualTo("old");
	}

	@Test
	void aCopyThatOnlyLacksAUserOrALeaseIsRefused() throws IOException {
		write(startVerified("data"), "old");
		copy("data", "copy");
		try (KvServer server = start("data")) {
			StoreContent.addUser(server, "alice");
		}
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("copy"));
		copy("data", "later");
		try (KvServer server = start("data")) {
			grant(server, 7);
		}
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("later"));
	}

	@Test
	void aSnapshotThatWasLeftInTheConfigurationIsRefused() throws IOException {
		KvServer server = startVerified(null);
		put(server, "k", "old");
		Path file = server.saveSnapshot(newFile()).file();
		write(server, "new");
		assertThatExceptionOfType(HistoryConflictException.class)
			.isThrownBy(() -> start(server("data", this.options).restore(RestoreOptions.of(file))))
			.withMessageContaining("comes from a snapshot file")
			.withMessageNotContaining("is ahead of");
		KvServer restored = startDiscarding(() -> server("data", this.options).restore(RestoreOptions.of(file)));
		assertThat(get(restored, "k")).isEqualTo("old");
		assertThat(put(restored, "k", "third")).isGreaterThan(3);
	}

	@Test
	void aServerIsOnlyFollowedToOtherAddressesByItsOwnToken() throws IOException {
		this.options = this.options.toBuilder()
			.interval(Duration.ofSeconds(10))
			.restore(BackupOptions.Restore.IF_EMPTY)
			.build();
		String usual = ClusterOptions.DEFAULTS.token();
		write(startAt("a", usual, "data"), "first");
		assertThatException().isThrownBy(() -> startAt("b", usual, null)).withMessageContaining("other peer URLs");
		write(startAt("a", "orders", "data"), "second");
		assertThatException().isThrownBy(() -> startAt("a", "staging", null))
			.withMessageContaining("'kv.server.store.name'");
		write(startAt("b", "orders", null), "third");
		assertThat(get(startAt("a", "orders", null), "k")).isEqualTo("third");
	}

	@Test
	void aRestoreThatWasUndoneDoesNotWin() {
		KvServer server = startVerified("kept");
		long revision = archive(server, "k", "old");
		write(server, "new");
		restoredByHand(RestorePoints.at(revision)).close();
		start("kept").close();
		assertThat(get(restoring(null), "k")).isEqualTo("new");
	}

	@Test
	@Tag("integration")
	void aDrillWithARestoredFileIsRefusedWhileTheOwnerRuns() {
		archive(startVerified(null), "k", "old");
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> restoredByHand(RestorePoint.LATEST))
			.withMessageContaining("is running");
	}

	@Test
	void aTimeAfterTheArchiveHasBrokenOffIsRefused() {
		this.offset = Duration.ofMinutes(-1);
		KvServer server = startVerified("data");
		archive(server, "app/a", "1");
		this.location.failAll();
		put(server, "app/b", "1");
		RestorePoint point = RestorePoints.at(Instant.now());
		assertThatException()
			.isThrownBy(() -> backups().restore(point, ByteString.copyFromUtf8("app/"), server.store(), Set.of()))
			.withMessageContainingAll("is only known to be complete up to", "--revision=2");
		assertThat(get(server, "app/b")).isEqualTo("1");
		assertThat(restored(RestorePoints.at(2)).keys()).containsOnlyKeys("app/a");
		server.close();
		this.location.recover();
		this.offset = Duration.ZERO;
		awaitArchived(start("data"));
		assertThatException().isThrownBy(() -> restored(point)).withMessageContaining("up to 3 were archived late");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aLostManifestOnlyStopsDataThatIsBehindTheObjects(boolean deleted) throws IOException {
		write(startVerified("data"), "old");
		copy("data", "copy");
		write(start("data"), "new");
		Path manifest = Files.writeString(bucket().resolve(Manifest.FOLDER + backups().list().get(0).name()),
				"damaged");
		if (deleted) {
			Files.delete(manifest);
		}
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("copy"))
			.withMessageContainingAll("(revision 3", "manifest is missing, damaged");
		try (KvServer server = startVerified("data")) {
			assertThat(put(server, "k", "newest")).isEqualTo(4);
			assertThat(awaitArchived(server).problems()).isEmpty();
		}
		assertThat(get(restoring(null), "k")).isEqualTo("newest");
	}

	@Test
	void aRestoredCopyWithoutWritesOfClientsOutranksNothing() throws IOException {
		write(startVerified("blue"), "old");
		copy("blue", "older");
		try (KvServer blue = start("blue")) {
			blue.store().leaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(1).build()).join();
			blue.store()
				.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("expiring")).setLease(1).build())
				.join();
			put(blue, "k", "new");
		}
		restoring("green").close();
		long seen;
		try (KvServer green = restoring("greener")) {
			await("the expiry").until(() -> get(green, "expiring") == null);
			seen = green.status().revision();
		}
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("older"));
		try (KvServer blue = start("blue")) {
			assertThat(put(blue, "k", "newest")).isGreaterThan(seen);
			assertThat(awaitArchived(blue).problems()).isEmpty();
		}
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("greener"));
		assertThat(get(restoring(null), "k")).isEqualTo("newest");
	}

	@Test
	void oneWriteOfAClientMakesARestoredCopyCount() {
		write(startVerified("blue"), "old");
		restoring("green").close();
		try (KvServer green = start("green")) {
			grant(green, 1);
		}
		start("green").close();
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("blue"))
			.withMessageContaining("To continue with the backup, which loses nothing");
	}

	@Test
	void firstAdvisedOptionKeepsBothDivergedHistories() throws IOException {
		write(startVerified("blue"), "old");
		write(start(server("blue", null)), "blue");
		write(restoring("green"), "green");
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("blue"))
			.withMessageContaining("file. To keep both, give this server its own 'kv.backup.location'");
		assertThat(get(start(
				server("blue", BackupOptions.builder(BackupLocation.of("file:" + initialize(newFile()))).build())),
				"k"))
			.isEqualTo("blue");
		assertThat(get(start("green"), "k")).isEqualTo("green");
	}

	@Test
	@Tag("integration")
	void theOriginalDoesNotServeBesideItsRunningCopy() {
		write(startVerified("blue"), "old");
		KvServer green = restoring("green");
		awaitArchived(green);
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("blue"))
			.withMessageContainingAll("no client has written since its recovery", "stop it, and then restart this one");
		green.close();
		assertThat(get(start("blue"), "k")).isEqualTo("old");
	}

	@Test
	void aDeletedManifestDoesNotHideTheNewestTimeline() throws IOException {
		write(startVerified("blue"), "old");
		write(restoring("green"), "new");
		Files.delete(bucket().resolve(Manifest.FOLDER + backups().list().get(1).name()));
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("blue"))
			.withMessageContaining("manifest is missing");
		assertThat(get(start("green"), "k")).isEqualTo("new");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aWriteThatIsOnlyInASnapshotCountsWithoutAManifest(boolean lease) throws IOException {
		write(startVerified("blue"), "old");
		Path file = newFile();
		backups().restore(RestorePoint.LATEST, file, false);
		try (KvServer green = start(server("green", null).restore(RestoreOptions.of(file)))) {
			if (lease) {
				grant(green, 1);
			}
			else {
				put(green, "k", "new");
			}
		}
		startVerified("green").close();
		TimelineSummary timeline = backups().list().get(1);
		assertThat(timeline.segments()).isZero();
		Files.delete(bucket().resolve(Manifest.FOLDER + timeline.name()));
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("blue"))
			.withMessageContaining("manifest is missing");
		assertThat(get(start("green"), "k")).isEqualTo(lease ? "old" : "new");
	}

	@Test
	void writesFromBeforeARecoveryCountWithoutAManifest() throws IOException {
		write(startVerified("blue"), "old");
		copy("blue", "green");
		write(start("blue"), "blue");
		write(start(server("green", null)), "green");
		startDiscarding(() -> server("green", this.options)).close();
		Files.delete(bucket().resolve(Manifest.FOLDER + backups().list().get(1).name()));
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("blue"))
			.withMessageContaining("manifest is missing");
	}

	@Test
	void anUnusedCopyWithoutItsManifestOutranksNothing() throws IOException {
		write(startVerified("blue"), "old");
		restoring("green").close();
		Files.delete(bucket().resolve(Manifest.FOLDER + backups().list().get(1).name()));
		write(start("blue"), "new");
		assertThat(get(restoring(null), "k")).isEqualTo("new");
	}

	@Test
	@Tag("integration")
	void anOlderCopyIsNotAdvisedToDiscardTheWritesOfAnOwnerThatRuns() throws IOException {
		write(startVerified("data"), "old");
		copy("data", "copy");
		archive(start("data"), "k", "new");
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("copy"))
			.withMessageContaining("is running");
	}

	@Test
	void aServerWithADifferentNameIsNotTreatedAsASuccessor() {
		write(startVerified(null), "production");
		assertThatException()
			.isThrownBy(
					() -> start(server(null, this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build())
						.name("staging")))
			.withMessageContaining("another name");
	}

	@Test
	void restoreToATimeInAGapOfTheArchiveIsRefused() {
		write(startVerified("data"), "old");
		write(start(server("data", null)), "new");
		Instant time = Instant.now();
		startVerified("data");
		assertThatException().isThrownBy(() -> restored(RestorePoints.at(time))).withMessageContaining("No backup has");
	}

	@Test
	void aDirectoryThatVanishesIsNotCreatedAgain() throws IOException {
		KvServer server = startVerified(null);
		Files.move(bucket(), newFile());
		assertThat(awaitStatus(server, (status) -> status.failures() > 3).problems()).asString().contains("mount it");
		assertThat(bucket()).doesNotExist();
	}

	private static void write(KvServer server, String value) {
		put(server, "k", value);
		server.close();
	}

	private KvServer restoring(@Nullable String name) {
		return start(server(name, this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build()));
	}

	private KvServer startAt(String host, String token, @Nullable String name) {
		return start(server(name, this.options)
			.cluster(ClusterOptions.builder().peerUrls(List.of("http://" + host + ":2380")).token(token).build()));
	}

	private KvServer restoredByHand(RestorePoint point) {
		Path file = newFile();
		backups().restore(point, file, false);
		return start(server("restored", this.options).restore(RestoreOptions.of(file)));
	}

}
