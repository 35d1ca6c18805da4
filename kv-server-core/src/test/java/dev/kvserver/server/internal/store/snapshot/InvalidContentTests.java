package dev.kvserver.server.internal.store.snapshot;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Snapshots and changes that have correct checksums, but that no server writes. */
class InvalidContentTests {

	@TempDir
	Path directory;

	@Test
	void changeOfAKeyNeedsARevisionAndContent() throws IOException {
		Path snapshot = this.directory.resolve("snapshot");
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			server.saveSnapshot(snapshot);
		}
		for (StoredChange change : List.of(new StoredChange(StoredChange.Table.KEY, 1, 2, new byte[3], new byte[0]),
				new StoredChange(StoredChange.Table.KEY, 2, 2, Revision.encode(2, 0, false), null))) {
			Path target = this.directory.resolve("merged" + change.index());
			assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> SnapshotMerge.write(snapshot,
					(consumer) -> consumer.accept(change), 2, Build.FIRST_LEVEL, null, target, (bytes) -> {
					}, Build.CURRENT))
				.withMessageContaining("no revision or no content");
		}
	}

	@Test
	void unreadableHistoryIsRefusedBeforeTheImport() {
		byte[] key = MetaNames.REPLACED.getBytes(StandardCharsets.US_ASCII);
		assertThatExceptionOfType(RestoreException.class)
			.isThrownBy(() -> new DatabaseCheck(this.directory).entry(DatabaseBucket.META, key, new byte[] { '?' }))
			.withMessageContaining("is invalid");
	}

}
