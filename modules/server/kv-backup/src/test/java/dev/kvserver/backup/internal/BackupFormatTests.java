package dev.kvserver.backup.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

import com.google.common.hash.Hashing;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerAtLevel;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.testing.FormatFixtures;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Backups of the supported format levels are read, and all others are left alone. */
class BackupFormatTests extends BackupFixture {

	private static final String LATER = "format-level=99\nversion=9.0.0\nanything else\n";

	private static final String[] REFUSAL = { "format level 99", "9.0.0", Build.CURRENT.toString() };

	@Test
	void laterTimelineIsNeitherRestoredNorSkippedNorTakenOver() throws IOException {
		try (KvServer server = startVerified("data")) {
			archive(server, "older", "1");
		}
		writeManifest(Manifest.newName(Instant.now().plusSeconds(1)), LATER);
		Map<String, String> before = contentOfLocation();

		for (Runnable call : List.<Runnable>of(() -> backups().list(), () -> backups().verify(null),
				() -> restored(RestorePoint.LATEST))) {
			assertRefused(call);
		}
		for (BackupOptions.Restore restore : List.of(BackupOptions.Restore.IF_EMPTY, BackupOptions.Restore.READ_ONLY)) {
			assertThatThrownBy(() -> start(server("empty", this.options.toBuilder().restore(restore).build())))
				.hasMessageContainingAll(REFUSAL);
		}
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("empty"));
		try (KvServer server = start("data")) {
			assertThat(get(server, "older")).isEqualTo("1");
			awaitStatus(server, (status) -> status.problems().toString().contains("level 99"));
		}
		assertThat(contentOfLocation()).isEqualTo(before);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void timelineOfADroppedLevelStopsNothing(boolean continued) throws IOException {
		try (KvServer server = startVerified("data")) {
			archive(server, "a", "1");
		}
		String old = backups().list().get(0).name();
		this.options = this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build();
		if (continued) {
			erase("data");
			startVerified("data").close();
		}
		writeManifest(old, "format-level=0\nversion=0.0.1\n");
		try (KvServer server = startVerified("data")) {
			archive(server, "b", "1");
			assertThat(verifyAfter(server, Duration.ofDays(8)).problems()).isEmpty();
		}
		assertThat(get(start("empty"), "b")).isEqualTo("1");
		assertThatThrownBy(() -> restored(RestorePoints.latestIn(old))).hasMessageContaining("format level 0");
	}

	@Test
	void runningServerStopsWritingWhenALaterTimelineAppears() throws IOException {
		KvServer server = startVerified(null);
		writeManifest(Manifest.newName(Instant.now().plusSeconds(1)), LATER);
		awaitStatus(server, (status) -> status.problems().stream().anyMatch((problem) -> problem.contains("level 99")));
		Map<String, String> before = contentOfLocation();
		put(server, "a", "1");
		this.offset = Duration.ofDays(100);
		long failures = status(server).failures();
		awaitStatus(server, (status) -> status.failures() > failures + 3);
		server.close();
		assertThat(contentOfLocation()).isEqualTo(before);
	}

	/** Its writer has ended before it could write the manifest. */
	@Test
	void segmentOfALaterFormatIsNotReportedAsDamaged() throws IOException {
		try (KvServer server = startVerified(null)) {
			archive(server, "a", "1");
		}
		BackupObject segment = objects().get(objects().size() - 1);
		Files.delete(file(segment));
		try (Repository repository = new Repository(this.location, BackupKeys.NONE);
				Workspace workspace = new Workspace(this.directory, 0)) {
			repository.upload(repository.pack(segment, workspace, (out) -> SegmentFormat
				.write(new BackupFormat(99, "9.0.0"), new Listed(List.of(), List.of()), out)));
		}
		assertRefused(() -> backups().verify(null));
		assertThatThrownBy(
				() -> start(server(null, this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build())))
			.hasMessageContainingAll(REFUSAL);
	}

	@Test
	void manifestStatesTheActiveLevel() {
		int next = Build.CURRENT.maxLevel() + 1;
		try (KvServer server = ServerAtLevel.open(next, server(null, this.options))) {
			awaitStatus(server, (status) -> status.failures() > 0);
		}
		assertThatThrownBy(() -> backups().list())
			.hasMessageContaining("level " + next + ", written by KV Server " + Build.CURRENT.version());
	}

	@Test
	void manifestWithoutALevelIsNotReportedAsDamaged() throws IOException {
		writeManifest(Manifest.newName(Instant.now()), "format=2\n");
		assertThatThrownBy(() -> backups().list()).hasMessageContaining("before the first release");
	}

	private static void assertRefused(Runnable call) {
		assertThatExceptionOfType(BackupException.class).isThrownBy(call::run)
			.withMessageContainingAll(REFUSAL)
			.returns(BackupException.Kind.INVALID, BackupException::kind);
	}

	private void writeManifest(String name, String text) throws IOException {
		Path file = Files.writeString(newFile(),
				text + "checksum=" + Hashing.sha256().hashString(name + text, StandardCharsets.UTF_8) + "\n");
		Files.move(file, bucket().resolve(Manifest.FOLDER).resolve(name), StandardCopyOption.REPLACE_EXISTING);
	}

	private Map<String, String> contentOfLocation() throws IOException {
		Map<String, String> content = new TreeMap<>();
		for (String name : BackupLocation.of(bucket().toUri().toString()).open().list("").keySet()) {
			content.put(name, Files.readString(bucket().resolve(name), StandardCharsets.ISO_8859_1));
		}
		return content;
	}

	/** An encrypted location, and a server whose journal has a change for it. */
	@Test
	void fixture() throws Exception {
		this.options = this.options.toBuilder().keys(BackupKeys.of(List.of(KEY_A))).build();
		FormatFixtures.checkFiles("backup", this.directory, this::writeFixture, (level, unpacked) -> {
			erase("bucket");
			FormatFixtures.copy(unpacked, this.directory);
			assertThat(backups().verify(null).revision()).isEqualTo(4);
			assertThat(restored(RestorePoints.at(3)).keys()).containsOnlyKeys("in-snapshot", "deleted");
			StoreContent last = restored(RestorePoint.LATEST);
			assertThat(last.keys()).containsOnlyKeys("in-snapshot");
			assertThat(last.leases()).containsOnly(1L);
			assertThat(last.users()).containsOnly("ann");
			assertWrittenAgainAlike(level);

			this.offset = Duration.between(Instant.now(), Instant.parse("2025-01-01T00:10:00Z"));
			try (KvServer server = start("data")) {
				awaitArchived(server);
				assertThat(get(server, "in-snapshot")).isEqualTo("1");
			}
			assertThat(backups().list()).hasSize(1);
			assertThat(restored(RestorePoint.LATEST).leases()).containsOnly(1L, 2L);
			erase("data");
		});
	}

	private void writeFixture(int level, Path target) throws IOException {
		this.offset = Duration.between(Instant.now(), Instant.parse("2025-01-01T00:00:00Z"));
		try (KvServer server = ServerAtLevel.open(level, server("data", null))) {
			put(server, "in-snapshot", "1");
		}
		FaultyLocation failing = new FaultyLocation(initialize(target.resolve("bucket")));
		BackupOptions backup = BackupOptions.builder(failing)
			.interval(this.options.interval())
			.keys(this.options.keys())
			.build();
		try (KvServer server = ServerAtLevel.open(level, server("data", backup))) {
			awaitStatus(server, (status) -> status.lastVerified() != null);
			archive(server, "deleted", "2");
			grant(server, 1);
			grant(server, 3);
			server.store().leaseRevoke(Requests.leaseRevoke(3)).join();
			StoreContent.addUser(server, "ann");
			StoreContent.auth(server,
					(stub) -> stub.roleAdd(AuthRoleAddRequest.newBuilder().setName("readers").build()));
			server.store().deleteRange(Requests.delete(Keys.of("deleted"))).join();
			awaitStatus(server, (status) -> status.archivedRevision() == 4);
			failing.failAll();
			grant(server, 2);
		}
		Files.move(this.directory.resolve("data"), target.resolve("data"));
	}

	private void assertWrittenAgainAlike(int level) throws IOException {
		try (Repository repository = new Repository(this.location, this.options.keys());
				Workspace workspace = new Workspace(this.directory, 0)) {
			Timeline timeline = Timeline.readAll(repository).get(0);
			assertThat(bucket().resolve(Manifest.FOLDER + timeline.name()))
				.hasContent(requireNonNull(timeline.manifest()).toText());
			for (BackupObject segment : objects().stream()
				.filter((each) -> !each.snapshot() && each.timeline().equals(timeline.name()))
				.toList()) {
				try (InputStream in = repository.unpack(repository.download(segment, workspace, (bytes) -> {
				}))) {
					byte[] frozen = in.readAllBytes();
					List<StoredChange> changes = new ArrayList<>();
					SegmentFormat.Header header = SegmentFormat.read(segment.name(), new ByteArrayInputStream(frozen),
							changes::add);
					ByteArrayOutputStream again = new ByteArrayOutputStream();
					SegmentFormat.write(header.format(), new Listed(header.positions(), changes), again);
					assertThat(header.format().level()).isEqualTo(level);
					assertThat(again.toByteArray()).isEqualTo(frozen);
				}
			}
		}
	}

	record Listed(List<TimedPosition> timedPositions, List<StoredChange> changes) implements BackupSource.Changes {

		@Override
		public void forEach(Consumer<StoredChange> consumer) {
			this.changes.forEach(consumer);
		}

		@Override
		public void close() {
		}

	}

}
