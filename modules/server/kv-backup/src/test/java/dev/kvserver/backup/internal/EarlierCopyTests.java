package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Path;

import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** An application with backups starts on an earlier copy of its data directory. */
class EarlierCopyTests extends BackupFixture {

	private long lost;

	@BeforeEach
	void writeAfterACopy() throws IOException {
		long saved;
		try (KvServer server = startApplication("data", this.options)) {
			saved = archive(server, "key", "saved");
			awaitArchived(server);
		}
		copy("data", "copy");
		try (KvServer server = startApplication("data", this.options)) {
			this.lost = archive(server, "key", "lost");
		}
		assertThat(this.lost).as("after a start that could compare its data").isEqualTo(saved + 1);
	}

	@Test
	void anotherLocationRepeatsNoRevision() throws IOException {
		Path other = initialize(this.directory.resolve("other"));
		KvServer server = startApplication("copy", BackupOptions.builder(BackupLocation.of("file:" + other)).build());

		assertThat(put(server, "key", "next")).isGreaterThan(this.lost);
	}

	@Test
	void anUnreachableLocationRepeatsNoRevision() {
		this.location.failAll();

		assertThat(put(startApplication("copy", this.options), "key", "next")).isGreaterThan(this.lost);
	}

	@Test
	void theLatestDataIsArchivedWhenItsLocationReturns() {
		this.location.failAll();
		KvServer server = startApplication("data", this.options);
		this.location.recover();

		archive(server, "key", "next");

		awaitStatus(server, (status) -> status.problems().isEmpty());
		await("the snapshot of the new timeline")
			.untilAsserted(() -> assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server)));
	}

	private KvServer startApplication(String name, BackupOptions backup) {
		return start(server(name, backup).continueRevisions(true));
	}

}
