package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A single server without data returns from its backups. */
class IfEmptyTests extends BackupFixture {

	@BeforeEach
	void restoreIfEmpty() {
		this.options = this.options.toBuilder().restore(BackupOptions.Restore.IF_EMPTY).build();
	}

	@ParameterizedTest
	@NullSource
	@ValueSource(strings = "data")
	void aServerSurvivesItsReplacements(@Nullable String name) throws IOException {
		StoreContent content = new StoreContent(Map.of(), Set.of(), Set.of());
		long revision = 0;
		for (int i = 1; i <= 3; i++) {
			try (KvServer server = startVerified(name)) {
				assertThat(StoreContent.of(server)).isEqualTo(content);
				long next = put(server, "key" + i, "value");
				assertThat(next).isGreaterThan(revision + 1);
				revision = next;
				grant(server, i);
				StoreContent.addUser(server, "user" + i);
				content = StoreContent.of(server);
			}
			if (name != null) {
				assertThat(this.directory.resolve(name).resolve("backup-work")).isEmptyDirectory();
				erase(name);
			}
		}
	}

	/** The first and the third store of an application get no writes. */
	@Test
	@Tag("integration")
	void aRaisedFirstRevisionNeitherCountsAsAWriteNorIsRepeated() {
		long revision = Integer.MAX_VALUE;
		for (int i = 0; i < 5; i++) {
			try (KvServer server = start(server(null, this.options).continueRevisions(true))) {
				assertThat(server.status().revision()).isGreaterThan(revision);
				assertThat(StoreContent.of(server).keys()).hasSize(i / 2);
				revision = (i % 2 == 1) ? put(server, "key" + i, "value") : server.status().revision();
				assertThat(awaitArchived(server).problems()).isEmpty();
			}
		}
	}

	@Test
	void aServerWithDataKeepsIt() {
		KvServer server = startVerified("data");
		this.location.failAll();
		long revision = put(server, "not-archived", "1");
		server.close();
		assertThat(put(start("data"), "a", "1")).isEqualTo(revision + 1);
	}

	@Test
	@Tag("integration")
	void anUnreachableLocationIsWaitedFor() {
		try (KvServer server = startVerified(null)) {
			put(server, "a", "1");
		}
		this.location.failAll();
		CompletableFuture<KvServer> next = CompletableFuture.supplyAsync(() -> start("data"));
		this.location.awaitRounds(1);
		assertThat(next).isNotDone();
		this.location.recover();
		assertThat(get(next.join(), "a")).isEqualTo("1");
	}

	@Test
	void aDirectoryThatIsNoLocationIsNotAnEmptyOne() throws IOException {
		erase("bucket/timelines");
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> start("data"))
			.withMessageContainingAll("kv.backup.restore", "is not a backup location", "mkdir -p");
		assertThat(bucket()).isEmptyDirectory();
	}

	@Test
	void aDamagedBackupOrAMissingKeyFailsTheStart() throws IOException {
		this.options = this.options.toBuilder().keys(BackupKeys.of(List.of(KEY_A))).build();
		try (KvServer server = startVerified(null)) {
			archive(server, "a", "1");
		}
		assertThatExceptionOfType(RestoreException.class)
			.isThrownBy(() -> start(server("data", this.options.toBuilder().keys(BackupKeys.NONE).build())))
			.withMessageContaining("encrypted with the key " + this.options.keys());
		Path segment = file(objects().get(1));
		Path aside = Files.move(segment, newFile());
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> start("data"))
			.withMessageContaining("can be restored: revision 1");
		Files.move(aside, segment);
		assertThat(get(start("data"), "a")).isEqualTo("1");
	}

	/** The fetch has to fail, since a replica of a cluster opens its member after it. */
	@ParameterizedTest
	@EnumSource
	void anInvalidEntryInAnIntactSegmentFailsTheFetch(StoredChange.Table table) throws IOException {
		try (KvServer server = startVerified(null)) {
			archive(server, "a", "1");
		}
		BackupObject segment = objects().get(1);
		StoredChange invalid = (table == StoredChange.Table.KEY) ? new StoredChange(table, 0, 2,
				Revision.encode(2, 0, false),
				KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("a")).setModRevision(3).build().toByteArray())
				: new StoredChange(table, segment.index(), 2, "authRevision".getBytes(StandardCharsets.US_ASCII),
						new byte[] { -1 });
		Files.delete(file(segment));
		try (Repository repository = new Repository(this.location, BackupKeys.NONE);
				Workspace workspace = new Workspace(this.directory, 0)) {
			repository.upload(repository.pack(segment, workspace,
					(out) -> SegmentFormat.write(new BackupFormat(Build.CURRENT.defaultLevel(), "test"),
							new BackupFormatTests.Listed(List.of(segment.end()), List.of(invalid)), out)));
		}
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> start("data"))
			.withMessageContainingAll(objects().get(0).name(), "give no valid state", "is invalid");
	}

	@Test
	void aFileThatIsDamagedAfterTheFetchFailsTheStart() {
		try (KvServer server = startVerified(null)) {
			archive(server, "a", "the value");
		}
		KvServerOptions.Builder damaging = server("data", this.options);
		damaging
			.store(damaging.build().store().toBuilder().backup(new Damaging(BackupDriver.of(this.options))).build());
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> start(damaging))
			.withMessageContaining("is damaged: the checksum");
		assertThat(get(start("data"), "a")).isEqualTo("the value");
	}

	@Test
	@Tag("integration")
	void aNewcomerDoesNotStopTheOwnerAndCanStartWithACopy() {
		KvServer production = startVerified("production");
		archive(production, "a", "1");
		assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start("staging"))
			.withMessageContainingAll("is running", "'kv.backup.restore=read-only'");
		production.close();
		this.location.written.clear();
		try (KvServer staging = start(
				server("staging", this.options.toBuilder().restore(BackupOptions.Restore.READ_ONLY).build()))) {
			assertThat(get(staging, "a")).isEqualTo("1");
			put(staging, "a", "staging");
		}
		assertThat(this.location.written).isEmpty();
		archive(start("production"), "b", "1");
		assertThat(backups().list()).hasSize(1);
	}

	@Test
	@Tag("integration")
	void aServerThatHasCrashedIsReplacedWhenItDoesNotRespond() {
		KvServer crashed = startVerified(null);
		archive(crashed, "a", "1");
		this.location.failAll();
		long lost = put(crashed, "a", "2");
		crashed.close();
		this.location.recover();
		KvServer next = start((String) null);
		assertThat(get(next, "a")).isEqualTo("1");
		assertThat(put(next, "a", "3")).isGreaterThan(lost);
	}

	@Test
	@Tag("integration")
	void aLocationThatIsReadOnlyIsRestoredAndReported() {
		KvServer crashed = startVerified(null);
		archive(crashed, "a", "1");
		this.location.fail("put", "delete");
		crashed.close();
		KvServer next = start((String) null);
		assertThat(get(next, "a")).isEqualTo("1");
		awaitStatus(next, (status) -> status.problems().toString().contains("Changes are not archived"));
	}

	@Test
	void aServerThatHasStartedDuringAnOutageDoesNotTakeTheLocation() {
		this.options = this.options.toBuilder().restore(BackupOptions.Restore.NEVER).build();
		KvServer first = startVerified(null);
		archive(first, "owner", "first");
		try (KvServer withoutBackups = start(server("second", null))) {
			put(withoutBackups, "owner", "nobody");
		}
		this.location.failAll();
		KvServer second = start("second");
		put(second, "owner", "second");
		this.location.recover();
		awaitStatus(second, (status) -> status.problems().toString().contains("Nothing is archived"));
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(first));
	}

	@Test
	@Tag("integration")
	void aCopyOfTheVolumeIsReportedByBothAndNotGuessedBetween() throws IOException {
		try (KvServer server = startVerified("first")) {
			put(server, "owner", "first");
		}
		copy("first", "second");
		KvServer first = startVerified("first");
		KvServer second = startVerified("second");
		this.location.awaitRounds(6);
		long competing = archive(second, "owner", "second");
		awaitStatus(second, (status) -> status.problems().toString().contains("Another cluster"));
		String branch = branchIn(
				awaitStatus(first, (status) -> status.problems().toString().contains("Another cluster")));
		assertThat(restored(RestorePoints.latestIn(awaitArchived(first).timeline()))).isEqualTo(StoreContent.of(first));
		assertThat(restored(RestorePoints.latestIn(status(second).timeline()))).isEqualTo(StoreContent.of(second));
		first.close();
		start("first").close();
		second.close();
		assertThatThrownBy(() -> start((String) null)).hasMessageContaining("Two clusters have written");
		start(discarding(server("first", this.options), List.of(branch))).close();
		assertThatThrownBy(() -> restored(RestorePoints.at(competing))).hasMessageContaining("needs --timeline");
		assertThat(get(start((String) null), "owner")).isEqualTo("first");
	}

	/** Changes a value in the file that it has fetched. */
	private record Damaging(BackupDriver backup) implements BackupDriver {

		@Override
		public Fetched fetch(BackupOwner owner) {
			Fetched fetched = requireNonNull(this.backup.fetch(owner));
			try {
				String content = Files.readString(fetched.file(), StandardCharsets.ISO_8859_1);
				Files.writeString(fetched.file(), content.replace("the value", "the VALUE"),
						StandardCharsets.ISO_8859_1);
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
			return fetched;
		}

		@Override
		public boolean restoresIfEmpty() {
			return true;
		}

		@Override
		public boolean readOnly() {
			return true;
		}

		@Override
		public List<TimelineHead> heads() {
			return this.backup.heads();
		}

		@Override
		public void probe(BackupOwner asking) {
			this.backup.probe(asking);
		}

		@Override
		public Running start(BackupSource source) {
			return this.backup.start(source);
		}

	}

}
