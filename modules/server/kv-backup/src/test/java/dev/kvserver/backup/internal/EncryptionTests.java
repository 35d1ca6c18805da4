package dev.kvserver.backup.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class EncryptionTests extends BackupFixture {

	private void use(String... keys) {
		this.options = this.options.toBuilder().keys(BackupKeys.of(List.of(keys))).build();
	}

	@Test
	void objectsDoNotShowKeysOrValues() throws IOException {
		use(KEY_A);
		KvServer server = startVerified("data");
		archive(server, "secret-name", "secret-value");
		verifyAfter(server, Duration.ofHours(6));
		for (BackupObject object : objects()) {
			byte[] stored = Files.readAllBytes(file(object));
			assertThat(new String(stored, StandardCharsets.ISO_8859_1)).doesNotContain("secret");
			assertThatIOException()
				.isThrownBy(() -> new ZstdInputStreamNoFinalizer(new ByteArrayInputStream(stored)).read());
		}
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
	}

	@Test
	void aNewKeyCausesASnapshotSoThatTheOldOneIsOnlyNeededForThePast() {
		use(KEY_A);
		String old = this.options.keys().currentId();
		try (KvServer server = startVerified("data")) {
			archive(server, "a", "1");
			archive(server, "a", "2");
		}
		use(KEY_B, KEY_A);
		Instant before = Instant.now();
		KvServer server = start("data");
		awaitStatus(server, (status) -> status.lastVerified() != null && status.lastVerified().isAfter(before));
		archive(server, "a", "3");
		assertThat(restored(RestorePoints.at(2)).keys()).containsOnlyKeys("a");
		use(KEY_B);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
		assertThatThrownBy(() -> restored(RestorePoints.at(2))).hasMessageContaining("encrypted with the key " + old)
			.hasMessageNotContaining(KEY_B);
		assertThat(backups().list().get(0).keyIds()).containsExactly(old, this.options.keys().currentId());
	}

	@Test
	void objectsWithoutEncryptionMustBeAllowed() {
		archive(startVerified("data"), "a", "1");
		use(KEY_A);
		assertThatThrownBy(() -> restored(RestorePoint.LATEST)).hasMessageContaining("is not encrypted");
		use(KEY_A, "none");
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a");
	}

	@Test
	void anObjectCannotBeMovedEvenWithANewChecksum() throws IOException {
		use(KEY_A);
		try (KvServer server = startVerified("data")) {
			archive(server, "a", "1");
			archive(server, "a", "2");
		}
		BackupObject last = objects().get(2);
		byte[] other = Files.readAllBytes(file(objects().get(1)));
		Files.delete(file(last));
		HashCode checksum = Hashing.sha256()
			.newHasher()
			.putString(last.label(), StandardCharsets.UTF_8)
			.putBytes(other)
			.hash();
		Files.write(file(last.withChecksum(checksum.toString().substring(0, 32))), other);
		assertThatThrownBy(() -> restored(RestorePoint.LATEST)).hasMessageContaining("cannot be unpacked");
	}

	@Test
	void anInvalidKeyIsNotShown() {
		assertThatIllegalArgumentException().isThrownBy(() -> use(KEY_A, "my-password"))
			.withMessage("key 2 is not 32 bytes in Base64. Create one with 'openssl rand -base64 32'");
	}

}
