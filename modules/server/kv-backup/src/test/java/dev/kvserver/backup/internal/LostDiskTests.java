package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** A single server loses its disk while its backup location is away. */
@Tag("integration")
class LostDiskTests extends BackupFixture {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void serverWaitsForTheLocationAndThenFindsItsLaterWrites(boolean forgottenFile) throws IOException {
		Path snapshot = newFile();
		try (KvServer server = startVerified(null)) {
			put(server, "a", "old");
			server.saveSnapshot(snapshot);
			archive(server, "a", "new");
		}
		this.location.failAll();
		CompletableFuture<KvServer> next = CompletableFuture.supplyAsync(
				() -> start(server("data", this.options).restore(forgottenFile ? RestoreOptions.of(snapshot) : null)));
		this.location.awaitRounds(1);
		assertThat(next).isNotDone();
		assertThat(this.directory.resolve("data")).doesNotExist();
		this.location.recover();
		assertThatException().isThrownBy(next::join)
			.withMessageContaining("The backup has writes that this server lacks");
	}

}
