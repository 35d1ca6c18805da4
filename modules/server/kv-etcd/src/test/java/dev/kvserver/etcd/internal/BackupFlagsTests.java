package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The flags of a server with backups. */
class BackupFlagsTests {

	static final String KEY = "A".repeat(43) + "=";

	@TempDir
	private Path directory;

	@Test
	void defaultsAreThoseOfTheOptions() throws Exception {
		FlagValues values = new FlagValues();
		assertThat(BackupFlags.options(values)).isNull();
		values.set(EtcdFlag.BACKUP_LOCATION, "file:b");
		assertThat(BackupFlags.options(values)).isEqualTo(BackupOptions.builder(BackupLocation.of("file:b")).build());
	}

	@Test
	void eachSettingReachesItsOption() throws Exception {
		Path keys = Files.writeString(this.directory.resolve("keys"), KEY + "\r\n\nnone\n");
		Path file = Files.writeString(this.directory.resolve("etcd.yml"), """
				backup-location: s3://bucket/a?region=r
				backup-interval: 1000000000
				backup-snapshot-interval: 2000000000
				backup-verify-interval: 3000000000
				backup-retention: 4000000000
				backup-key-file: %s
				backup-restore: if-empty
				""".formatted(keys));
		assertThat(BackupFlags.options(FileSettings.read(file.toString())))
			.isEqualTo(BackupOptions.builder(BackupLocation.of("s3://bucket/a?region=r"))
				.interval(Duration.ofSeconds(1))
				.snapshotInterval(Duration.ofSeconds(2))
				.verifyInterval(Duration.ofSeconds(3))
				.retention(Duration.ofSeconds(4))
				.keys(BackupKeys.of(List.of(KEY, "none")))
				.restore(BackupOptions.Restore.IF_EMPTY)
				.build());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			--backup-restore=if-empty | --backup-restore requires --backup-location
			--backup-location=backups | --backup-location: expected file:
			+ --backup-restore=always | --backup-restore must be never, if-empty or read-only
			+ --discard-history=m1 | --discard-history must have names from the log
			+ --backup-interval=0s | --backup-interval must be between
			+ --backup-retention=7d | -backup-retention: expected a duration in ms, s, m or h, such as 168h
			+ --backup-key-file=missing | --backup-key-file: open missing: no such file
			+ --backup-key-file=src/test/resources/empty | has no key
			+ --backup-key-file=pom.xml | --backup-key-file: key 1 is not 32 bytes
			+ --backup-restore=if-empty --initial-cluster-state=existing | if-empty requires --autopilot
			""")
	void aMistakeFailsTheStart(String arguments, String message) throws IOException {
		Path data = this.directory.resolve("data");
		Call call = Call.of(this.directory,
				(arguments.replace("+", "--backup-location=file:" + data) + " --data-dir=" + data)
					.split(Call.BETWEEN_FLAGS));
		assertThat(call.code()).isPositive();
		assertThat(call.err() + call.end()).contains(message);
		assertThat(data).doesNotExist();
	}

}
