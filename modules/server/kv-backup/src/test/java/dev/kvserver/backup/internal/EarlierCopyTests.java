package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.RestoreOptions;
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
	void theBackupsReportAnEarlierCopyWhenTheirLocationReturns() {
		this.location.failAll();
		KvServer server = startApplication("copy", this.options);
		assertThat(put(server, "key", "next")).isEqualTo(this.lost);
		this.location.recover();

		String advice = awaitStatus(server, (status) -> status.problems().toString().contains("this one has lost data"))
			.problems()
			.toString();
		server.close();

		KvServer decided = start(
				discarding(server("copy", this.options).continueRevisions(true), List.of(branchIn(advice))));
		assertThat(get(decided, "key")).isEqualTo("next");
		assertThat(decided.status().compactRevision()).isGreaterThan(this.lost);
	}

	@Test
	void eachRevisionOfAnOutageIsArchivedAfterARestart() {
		try (KvServer server = startApplication("data", this.options)) {
			archive(server, "key", "before");
			this.location.failAll();
			IntStream.range(0, 20).forEach((i) -> put(server, "key", "outage " + i));
		}
		KvServer server = startApplication("data", this.options);
		this.location.recover();

		assertThat(archive(server, "key", "after")).isEqualTo(this.lost + 22);
		for (int i = 0; i < 20; i += 19) {
			Path file = newFile();
			backups().restore(new RestorePoint(null, this.lost + 2 + i, null), file, true);
			try (KvServer restored = start(
					server(null, null).restore(RestoreOptions.builder(file).backup("test").build()))) {
				assertThat(get(restored, "key")).isEqualTo("outage " + i);
			}
		}
	}

	@Test
	void theLatestDataIsArchivedWhenItsLocationReturns() {
		this.location.failAll();
		KvServer server = startApplication("data", this.options);
		this.location.recover();

		archive(server, "key", "next");

		awaitStatus(server, (status) -> status.problems().isEmpty());
		await("the backup of the latest write")
			.untilAsserted(() -> assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server)));
	}

	private KvServer startApplication(String name, BackupOptions backup) {
		return start(server(name, backup).continueRevisions(true));
	}

}
