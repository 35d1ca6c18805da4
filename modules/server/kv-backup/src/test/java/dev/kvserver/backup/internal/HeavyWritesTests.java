package dev.kvserver.backup.internal;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Backlogs that are so large that they are uploaded before a round is due. */
@Tag("integration")
class HeavyWritesTests extends BackupFixture {

	private static final String LARGE = "x".repeat(1 << 20);

	private final AtomicInteger manifests = new AtomicInteger();

	@Test
	void theManifestWaitsUnlessTheHistoryIsShort() {
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
		try (KvServer earlier = start(server("data", null))) {
			for (int i = 0; i < 200; i++) {
				put(earlier, "small", "value" + i);
			}
		}
		AtomicBoolean pruning = new AtomicBoolean();
		this.location.before = (operation, name) -> pruning.compareAndSet(false, name.endsWith(BackupObject.SNAPSHOTS));
		KvServer server = start("data");
		await("the last step of the maintenance").until(pruning::get);
		this.location.afterPut = (name) -> this.manifests.addAndGet(name.startsWith(Manifest.FOLDER) ? 1 : 0);
		for (int i = 0; i < 5; i++) {
			writeUntilUploaded(server);
		}
		assertThat(this.manifests).hasValue(0);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));

		put(server, "small", "compacted before its upload");
		put(server, "small", "last");
		server.admin().compact();
		writeUntilUploaded(server);
		assertThat(this.manifests).hasPositiveValue();
		assertThat(backups().list()).hasSize(1);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
	}

	private static void writeUntilUploaded(KvServer server) {
		for (int i = 0; i < 8; i++) {
			put(server, "large", LARGE);
		}
		awaitArchived(server);
	}

}
