package dev.kvserver.server.internal.store.snapshot;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

import static org.assertj.core.api.Assertions.assertThat;

class SnapshotFileTests {

	@TempDir
	Path directory;

	@Test
	void namesThatEtcdCannotStoreAreLeftOut() throws Exception {
		MemoryStorage storage = new MemoryStorage();
		try (WriteBatch batch = storage.newBatch()) {
			for (String name : List.of("alice", "x".repeat(32_768), "x".repeat(32_769), "y")) {
				batch.put(Bucket.AUTH_USERS, name.getBytes(StandardCharsets.US_ASCII), new byte[1]);
			}
			storage.write(batch);
		}
		Path path = this.directory.resolve("snapshot");
		SnapshotMember member = new SnapshotMember(1, "name", List.of(), List.of(), "3.7.0", Build.CURRENT);
		try (SnapshotFile file = SnapshotFile.open(storage.pin(), member, () -> false)) {
			for (byte[] part = file.read(); part.length > 0; part = file.read()) {
				Files.write(path, part, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
			}
		}
		assertThat(DatabaseContent.read(path, 0).bucket("authUsers").keySet()).containsExactly("alice",
				"x".repeat(32_768), "y");
	}

}
