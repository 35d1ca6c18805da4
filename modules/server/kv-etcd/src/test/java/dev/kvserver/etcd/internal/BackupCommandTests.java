package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.internal.BackupProgress;
import dev.kvserver.backup.internal.Backups;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.NextRelease;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The commands, with encrypted backups of a key that has changed at revision 3. */
class BackupCommandTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString OLD = ByteString.copyFromUtf8("old");

	private static final ByteString NEW = ByteString.copyFromUtf8("new");

	@TempDir
	private static Path source;

	private static Map<String, String> variables = Map.of();

	@TempDir
	private Path directory;

	@BeforeAll
	static void backUp() throws Exception {
		Files.writeString(source.resolve("plain"), "none");
		Files.createDirectories(source.resolve("backups/timelines"));
		variables = Map.of("ETCD_BACKUP_LOCATION", "file:" + source.resolve("backups"), "ETCD_BACKUP_KEY_FILE",
				Files.writeString(source.resolve("keys"), BackupFlagsTests.KEY).toString());
		FlagValues flags = MemberFlags.of(source, "source", 0);
		EnvironmentVariables.read(variables, flags);
		flags.set(EtcdFlag.BACKUP_INTERVAL, "50ms");
		try (KvServer server = new ServerProcess(flags, Map.of()).start()) {
			await().until(() -> requireNonNull(server.backupStatus()).archivedRevision() == 1);
			server.store().put("a/1", OLD, TIMEOUT);
			server.store().put("a/1", NEW, TIMEOUT);
			await().until(() -> requireNonNull(server.backupStatus()).archivedRevision() == 3);
		}
	}

	@Test
	void listAndVerifyShowWhatCanBeRestored() throws IOException {
		String list = output("list --backup-key-file=missing");
		assertThat(list).containsPattern("Restorable: +revision 1 .* to 3 ");
		Call verify = call("verify --timeline " + list.split("\\s", 3)[1]);
		assertThat(verify.out()).contains("are intact", "revision 3 (");
		assertThat(verify.err()).contains("Checking all objects");
		Files.createDirectory(this.directory.resolve("timelines"));
		Files.writeString(this.directory.resolve("etcd.yml"), "backup-location: file:" + this.directory);
		assertThat(output("list --config-file @/etcd.yml")).isEqualTo("There are no backups.\n");
		assertThat(output("restore --help")).contains("--keep-revision");
	}

	@Test
	void aServerStartsWithARestoredFile() throws IOException {
		assertThat(output("restore --revision 2 --output @/a.db --keep-revision")).contains("--restore-from=");
		assertThat(this.directory.toFile().list()).containsExactly("a.db");
		StoreOptions store = StoreOptions.builder()
			.dataDirectory(this.directory.resolve("data"))
			.restore(RestoreOptions.of(this.directory.resolve("a.db")))
			.build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().store(store).build())) {
			assertThat(server.store().get("a/1", TIMEOUT)).isEqualTo(OLD);
			assertThat(server.status().revision()).isEqualTo(2);
		}
	}

	@Test
	void aServerStartsWithARestoredDirectory() throws Exception {
		Instant end;
		try (Backups backups = new Backups(BackupLocation.of(requireNonNull(variables.get("ETCD_BACKUP_LOCATION"))),
				BackupKeys.NONE, BackupProgress.NONE)) {
			end = backups.list().get(0).ranges().get(0).lastTime();
		}
		assertThat(output("restore --data-dir @/next --time "
				+ DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(end.atOffset(ZoneOffset.ofHours(2)))))
			.contains("kv.server.store.data-dir=" + this.directory.resolve("next/member"));
		assertThat(this.directory.resolve("next").toFile().list()).containsExactly("member");
		try (KvServer server = start()) {
			assertThat(server.store().get("a/1", TIMEOUT)).isEqualTo(NEW);
			assertThat(server.status().revision()).isGreaterThan(1_000_000_000);
		}
	}

	@Test
	void aDirectoryThatALaterReleaseHasRestoredKeepsItsFormatLevel() throws Exception {
		output("restore --output @/a.db");
		Path data = this.directory.resolve("next/member");
		NextRelease.open(DirectoryRestore.importOptions(this.directory.resolve("a.db"), data)).close();

		try (KvServer server = start()) {
			assertThat(server.store().get("a/1", TIMEOUT)).isEqualTo(NEW);
		}
	}

	@Test
	void aPrefixIsRestoredIntoARunningServer() throws Exception {
		try (KvServer server = start()) {
			server.store().put("a/2", NEW, TIMEOUT);
			server.store().put("b", NEW, TIMEOUT);
			String restore = "restore --revision=2 --prefix a/ --endpoints 127.0.0.1:" + server.port();
			assertThat(output(restore + " --dry-run")).containsPattern("To write: +1\n +To delete: +1\n");
			assertThat(output(restore)).containsPattern("Written: +1\n +Deleted: +1\n");
			assertThat(server.store().get("a/1", TIMEOUT)).isEqualTo(OLD);
			assertThat(server.store().get("b", TIMEOUT)).isEqualTo(NEW);
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			save | 2 | expected list, verify or restore
			verify --revision 2 | 2 | is not a flag of
			restore | 2 | exactly one of
			restore --output @/a --data-dir @/b | 2 | exactly one of
			restore --output @/a --dry-run | 2 | --dry-run requires --prefix
			restore --output @/a --time= | 2 | --time needs a value
			restore --output @/a --revision 0 | 2 | above 0
			restore --output @/a --revision 2 --time x | 2 | cannot be combined
			restore --output @/a --time 2020-01-01T00:00:00 | 2 | and a zone
			restore --prefix --dry-run | 2 | --prefix needs a value
			restore --prefix a --prefix b | 2 | given twice
			restore --prefix a | 2 | requires --endpoints
			restore --prefix a --endpoints a:1 --user root | 2 | needs a password
			restore --prefix a --endpoints a:1 --cacert @/ca | 1 | --cacert
			restore --prefix a --endpoints a:1 --cacert ~/plain | 1 | no certificate in PEM format
			restore --prefix a --endpoints a:1 --cert ~/plain --key ~/plain | 1 | no certificate in PEM format
			restore --output @/a --time 2020-01-01T00:00:00Z | 1 | The backups have revision 1
			restore --output ~/keys | 1 | expected a new file
			restore --data-dir ~/source | 1 | is not empty
			restore --data-dir @/a/b --backup-key-file ~/plain | 1 | is encrypted with the key
			list --backup-location file:@/a | 1 | is not a backup location
			list --backup-location file:@ | 1 | mkdir -p
			verify --backup-location file:@ | 1 | mkdir -p
			restore --backup-location file:@ --output @/a | 1 | mkdir -p
			restore --backup-location file:@ --data-dir @/a | 1 | mkdir -p
			""")
	void badInputIsExplainedAndChangesNothing(String arguments, int code, String message) throws IOException {
		Call call = call(arguments);
		assertThat(call.err()).contains(message).doesNotContain("Exception");
		assertThat(call.code()).isEqualTo(code);
		assertThat(call.out()).isEmpty();
		assertThat(this.directory).isEmptyDirectory();
	}

	/** A real call would wait for its timeout. */
	@Test
	void aFailedConnectionIsReportedWithoutItsStackTrace() {
		assertThat(BackupCommand.reason("No response in time: [Status{cause=a.B$C: refused\n\tat a.B.run\n}]"))
			.isEqualTo("no connection (refused). Check --endpoints and the flags for TLS");
	}

	private KvServer start() throws Exception {
		return new ServerProcess(MemberFlags.of(this.directory, "next", 0), Map.of()).start();
	}

	private String output(String arguments) throws IOException {
		Call call = call(arguments);
		assertThat(call.code()).as(call.err()).isZero();
		return call.out();
	}

	private Call call(String arguments) throws IOException {
		String[] words = Stream.of(("backup " + arguments).split(" "))
			.map((word) -> word.replace("@/", this.directory + "/").replace("~/", source + "/"))
			.toArray(String[]::new);
		return Call.of(this.directory, variables, words);
	}

}
