package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.backup.SkipReason;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.testing.Waiting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Restores by hand. */
class BackupsTests extends BackupFixture {

	@Test
	@Tag("integration")
	void restoreToAPointInTimeReturnsTheLastStateBeforeIt() {
		this.offset = Duration.ofMinutes(-30);
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
		KvServer server = startVerified("data");
		Map<Instant, StoreContent> states = new HashMap<>();
		for (int i = 0; i < 4; i++) {
			put(server, "key" + i / 2, "value");
			StoreContent.addUser(server, "user" + i);
			states.put(Instant.now().plus(this.offset).plusSeconds(30), StoreContent.of(server));
			this.offset = this.offset.plusMinutes(1);
			// The precision of the times.
			Waiting.pause(Duration.ofMillis(110));
		}
		server.close();
		assertThat(backups().list().get(0).segments()).isEqualTo(1);
		states.forEach((time, state) -> assertThat(restored(RestorePoints.at(time))).isEqualTo(state));
	}

	@Test
	void revisionsNeverGoBackAndWatchersAreToldToReadAgain() {
		KvServer server = startVerified("data");
		long revision = archive(server, "a", "1");
		long last = archive(server, "a", "2");
		server.close();
		Path file = newFile();
		RestoredState state = backups().restore(RestorePoints.at(revision), file, false);
		KvServer restored = start(server("restored", this.options).restore(RestoreOptions.of(file)));
		CompletableFuture<WatchResponse> cancelled = new CompletableFuture<>();
		restored.store()
			.watch(WatchCreateRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("a"))
				.setStartRevision(last + 1)
				.build(), (response) -> {
					if (response.getCanceled()) {
						cancelled.complete(response);
					}
				});
		assertThat(cancelled.join().getCompactRevision()).isEqualTo(state.newRevision());
		assertThat(get(restored, "a")).isEqualTo("1");
		assertThat(archive(restored, "b", "1")).isEqualTo(state.newRevision() + 1).isGreaterThan(1_000_000_000);
		awaitStatus(restored, (status) -> status.lastVerified() != null);
		// A second restore of the same state is above the first one.
		assertThat(backups().restore(RestorePoints.at(revision), newFile(), false).newRevision())
			.isGreaterThan(state.newRevision() + 1_000_000_000);
	}

	@Test
	void aKeptRevisionIsThatOfTheStateEvenIfItDeletesTheLastKey() {
		KvServer server = startVerified("data");
		put(server, "a", "1");
		server.store().delete("a", TIMEOUT);
		awaitArchived(server);
		Path file = newFile();
		assertThat(backups().restore(RestorePoint.LATEST, file, true).newRevision()).isEqualTo(3);
		assertThat(put(start(server("restored", null).restore(RestoreOptions.of(file))), "b", "1")).isEqualTo(4);
	}

	@Test
	void aPrefixIsRestoredIntoARunningStore() {
		KvServer server = startVerified("data");
		IntStream.range(0, 200).forEach((i) -> put(server, "app/" + i, "old"));
		grant(server, 7);
		server.store()
			.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("app/lock")).setLease(7).build())
			.join();
		RestorePoint point = RestorePoints.at(archive(server, "app0", "old"));
		put(server, "app/1", "new");
		put(server, "app/added", "new");
		put(server, "app0", "new");
		server.store().delete("app/2", TIMEOUT);
		server.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build()).join();
		StoreContent before = StoreContent.of(server);
		ByteString prefix = ByteString.copyFromUtf8("app/");
		RestoredPrefix planned = backups().restore(point, prefix, server.store(), Set.of(PrefixOption.DRY_RUN));
		assertThat(planned).isEqualTo(new RestoredPrefix(planned.state(), 2, 1, 198,
				Map.of(ByteString.copyFromUtf8("app/lock"), SkipReason.EXPIRED)));
		assertThat(StoreContent.of(server)).isEqualTo(before);
		RestoredPrefix done = backups().restore(point, prefix, server.store(), Set.of());
		assertThat(done).isEqualTo(new RestoredPrefix(done.state(), 2, 1, 198, planned.skipped()));
		assertThat(Stream.of("app/1", "app/2", "app/added", "app/lock", "app0").map((key) -> get(server, key)))
			.containsExactly("old", "old", null, null, "new");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aKeyThatIsCreatedDuringTheRestoreOfItsPrefixStays(boolean onlyMissing) {
		KvServer server = startVerified(null);
		RestorePoint point = RestorePoints.at(archive(server, "a", "old"));
		server.store().delete("a", TIMEOUT);
		ByteString key = ByteString.copyFromUtf8("a");
		try (Backups backups = new Backups(this.location, this.options.keys(), (step, done, total) -> {
			if (step.equals(BackupProgress.WRITING_KEYS)) {
				put(server, "a", "new");
			}
		})) {
			RestoredPrefix done = backups.restore(point, key, server.store(),
					onlyMissing ? Set.of(PrefixOption.ONLY_MISSING) : Set.of());
			assertThat(done).isEqualTo(new RestoredPrefix(done.state(), 0, 0, 0, Map.of(key, SkipReason.CHANGED)));
		}
		assertThat(get(server, "a")).isEqualTo("new");
	}

	@Test
	void aKeyThatIsChangedDuringTheRestoreOfTheLargestValueStays() {
		KvServer server = startVerified(null);
		String key = "a".repeat(1_000);
		String largest = "x".repeat((3 << 19) - 1_200);
		RestorePoint point = RestorePoints.at(archive(server, key, largest));
		server.store().delete(key, TIMEOUT);
		try (Backups backups = new Backups(this.location, this.options.keys(), (step, done, total) -> {
			if (step.equals(BackupProgress.WRITING_KEYS)) {
				put(server, key, "new");
			}
		})) {
			assertThat(backups.restore(point, ByteString.copyFromUtf8("a"), server.store(), Set.of()).skipped())
				.containsValue(SkipReason.CHANGED);
		}
		assertThat(get(server, key)).isEqualTo("new");
		backups().restore(point, ByteString.copyFromUtf8("a"), server.store(), Set.of());
		assertThat(get(server, key)).hasSameSizeAs(largest);
	}

	@Test
	void badInputSaysWhatCanBeRestoredAndChangesNothing() throws IOException {
		erase("bucket");
		assertThatThrownBy(() -> backups().list()).hasMessageContaining("is not a backup location");
		initialize(bucket());
		Files.writeString(bucket().resolve("foreign.txt"), "text");
		assertThatThrownBy(() -> restored(RestorePoint.LATEST)).hasMessageStartingWith("There is no backup at file:");
		KvServer server = startVerified("data");
		archive(server, "a", "1");
		String timeline = status(server).timeline();
		Instant early = Instant.parse("2020-01-01T00:00:00Z");
		Path target = newFile();
		for (RestorePoint point : List.of(RestorePoints.at(3), RestorePoints.at(early), RestorePoints.at(Instant.MAX),
				new RestorePoint(timeline, 0, early), new RestorePoint(timeline, 3, null),
				RestorePoints.latestIn("other"))) {
			assertThatThrownBy(() -> backups().restore(point, target, false)).isInstanceOf(BackupException.class)
				.hasMessageFindingMatch("(to|at revision) 2 \\(");
			assertThat(target).doesNotExist();
		}
		Files.writeString(target, "mine");
		assertThatThrownBy(() -> backups().restore(RestorePoint.LATEST, target, false))
			.hasMessageContaining("expected a new file");
		assertThat(target).hasContent("mine");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			/backups          | expected file:/directory
			file:             | expected a path
			file://host/path  | expected a path
			s3://bucket       | needs the dependency dev.kvserver:kv-backup-s3
			""")
	void anInvalidLocationIsRefused(String location, String message) {
		assertThatIllegalArgumentException().isThrownBy(() -> BackupLocation.of(location))
			.withMessageContaining(message);
	}

}
