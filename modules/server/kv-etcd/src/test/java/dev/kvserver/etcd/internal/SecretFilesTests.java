package dev.kvserver.etcd.internal;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.backup.BackupKeys;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.testing.SavedFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The files with the members' secret and with the keys of backups. */
class SecretFilesTests {

	private static final String SECRET = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

	private final FlagValues values = new FlagValues();

	@TempDir
	private Path directory;

	private String write(String text, String encoding) throws Exception {
		return Files.writeString(this.directory.resolve("saved.txt"), text, Charset.forName(encoding)).toString();
	}

	@Test
	void secretDoesNotDependOnLineEndsMarkOrSpacing() throws Exception {
		for (String text : SavedFiles.variants(SECRET + SavedFiles.SPACING)) {
			this.values.set(EtcdFlag.PEER_SECRET_FILE, write(text, "UTF-8"));
			assertThat(SecretFlags.tls(this.values)).as(text).isEqualTo(ClusterSecret.of(SECRET).options(false));
		}
	}

	@Test
	void backupKeysDoNotDependOnLineEndsMarkOrSpacing() throws Exception {
		BackupKeys expected = BackupKeys.of(List.of(SECRET, "none"));
		for (String text : SavedFiles.variants((SECRET + "_\n_\n_none").replace('_', SavedFiles.SPACING))) {
			assertThat(BackupFlags.keys(write(text, "UTF-8"))).as(text).isEqualTo(expected);
		}
		assertThat(BackupKeys.of(List.of(SavedFiles.MARK + SECRET, "none"))).isEqualTo(expected);
	}

	@Test
	void byteOrderMarkSelectsTheEncoding() throws Exception {
		assertThat(BackupFlags.keys(write(SECRET, "UTF-16"))).isEqualTo(BackupKeys.of(List.of(SECRET)));
	}

	@ParameterizedTest
	@ValueSource(strings = { "UTF-16LE", "ISO-8859-1" })
	void otherEncodingIsNamedWithTheFile(String encoding) throws Exception {
		String file = write(SECRET + (encoding.startsWith("ISO") ? "\u00e4" : ""), encoding);
		this.values.set(EtcdFlag.PEER_SECRET_FILE, file);
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> SecretFlags.tls(this.values))
			.withMessageContainingAll(file, "is not UTF-8");
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> BackupFlags.keys(file))
			.withMessageContainingAll(file, "is not UTF-8");
	}

}
