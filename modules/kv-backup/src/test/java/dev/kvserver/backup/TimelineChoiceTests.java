package dev.kvserver.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Which of several timelines a restore takes, and when it refuses to choose. */
class TimelineChoiceTests extends BackupFixture {

	@Test
	void aStartWithoutDataDoesNotHideTheBackup() {
		write(startVerified(null), "old");
		try (KvServer empty = startVerified(null)) {
			awaitRival(empty);
		}
		assertThat(get(restoring("a"), "k")).isEqualTo("old");
	}

	@Test
	void writesAfterSuchAStartNeedADecision() {
		write(startVerified(null), "old");
		write(startVerified(null), "new");
		assertThatException().isThrownBy(() -> restoring("a")).withMessageContaining("do not continue each other");
		restoredByHand(RestorePoint.LATEST.in(backups().list().get(0).name())).close();
		assertThat(get(restoring("a"), "k")).isEqualTo("old");
	}

	@Test
	void aServerIsFollowedThroughOtherAddressesAndStopsRightAfterItsStart() throws IOException {
		Files.createDirectories(bucket());
		this.options = this.options.withInterval(Duration.ofSeconds(10));
		write(restoring("a"), "first");
		write(restoredByHand(RestorePoint.LATEST), "second");
		write(restoring("b"), "third");
		assertThat(get(restoring("a"), "k")).isEqualTo("third");
	}

	@Test
	void aRestoreThatWasUndoneDoesNotWin() {
		KvServer server = startVerified("kept");
		long revision = archive(server, "k", "old");
		write(server, "new");
		restoredByHand(RestorePoint.at(revision)).close();
		try (KvServer kept = start("kept")) {
			awaitRival(kept);
			assertThatException().isThrownBy(() -> restored(RestorePoint.LATEST)).withMessageContaining("--timeline");
			verifyAfter(kept, Duration.ofDays(2));
			awaitStatus(kept, (status) -> status.problems().isEmpty());
		}
		assertThat(get(restoring("a"), "k")).isEqualTo("new");
	}

	@Test
	void aDrillAtAnotherAddressIsReported() {
		KvServer live = start(at("a", server(null, this.options)));
		archive(live, "k", "old");
		restoredByHand(RestorePoint.LATEST).close();
		awaitRival(live);
	}

	@Test
	void aTimeInAGapIsRefused() {
		write(startVerified("data"), "old");
		write(start(server("data", null)), "new");
		Instant time = Instant.now();
		startVerified("data");
		assertThatException().isThrownBy(() -> restored(RestorePoint.at(time))).withMessageContaining("No backup has");
	}

	@Test
	void aDirectoryThatVanishesIsNotCreatedAgain() throws IOException {
		KvServer server = startVerified(null);
		Files.move(bucket(), newFile());
		assertThat(awaitStatus(server, (status) -> status.failures() > 3).problems()).asString().contains("Mount it");
		assertThat(bucket()).doesNotExist();
	}

	private static void write(KvServer server, String value) {
		put(server, "k", value);
		server.close();
	}

	private static void awaitRival(KvServer server) {
		awaitStatus(server, (status) -> status.problems().toString().contains("does not continue the timeline"));
	}

	private KvServer restoring(String host) {
		return start(at(host, server(null, this.options.withRestoresIfEmpty(true))));
	}

	private static KvServerOptions.Builder at(String host, KvServerOptions.Builder server) {
		ClusterOptions usual = server.build().cluster();
		return server
			.cluster(new ClusterOptions(List.of("http://" + host + ":2380"), usual.token(), usual.port(), null));
	}

	private KvServer restoredByHand(RestorePoint point) {
		Path file = newFile();
		backups().restore(point, file, false);
		return start(server("restored", this.options).restore(new RestoreOptions(file, 0)));
	}

}
