package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The heap that backups need does not depend on the number of their objects. */
@Tag("more-integration")
class LongRetentionTests {

	@Test
	void aHeapWithoutRoomForAllNamesVerifiesListsRestoresAndPrunes(@TempDir Path directory) {
		ChildProcess.java(Server.class, "-Xmx80m", "-XX:+ExitOnOutOfMemoryError")
			.arguments(directory.toString(), "150000")
			.timeout(Duration.ofMinutes(10))
			.run()
			.expect(0);
	}

	/** Takes a directory and the number of segments; a year has 4 million. */
	static final class Server extends BackupFixture {

		private static final Duration MORE_THAN_THE_RETENTION = Duration.ofDays(8);

		private static final Duration PATIENCE = Duration.ofMinutes(10);

		public static void main(String[] args) throws IOException {
			Server test = new Server();
			test.directory = Path.of(args[0]);
			test.createLocation();
			test.run(Integer.parseInt(args[1]));
			test.closeServers();
		}

		private void run(int count) throws IOException {
			this.offset = MORE_THAN_THE_RETENTION.multipliedBy(-4);
			this.options = BackupOptions.builder(BackupLocation.of(bucket().toUri().toString()))
				.interval(Duration.ofMillis(200))
				.build();
			KvServer server = startVerified(null);
			skipIndexes(server, count);
			archive(server, "a", "old");
			addSegments(status(server).timeline(), count);

			passTime(server);
			assertThat(backups().list().get(0)).matches((timeline) -> timeline.segments() > count)
				.matches((timeline) -> timeline.ranges().size() == 1);
			BackupOptions restoring = this.options.toBuilder().restore(BackupOptions.Restore.READ_ONLY).build();
			try (KvServer copy = start(server(null, restoring))) {
				assertThat(get(copy, "a")).isEqualTo("old");
			}

			for (int i = 0; i < 2; i++) {
				archive(server, "a", "new");
				passTime(server);
			}
			Path changes = bucket().resolve(status(server).timeline() + BackupObject.SEGMENTS);
			await("the deletion").atMost(PATIENCE).until(() -> {
				try (Stream<Path> files = Files.list(changes)) {
					return files.limit(10).count() < 10;
				}
			});
			assertThat(status(server).failures()).isZero();
		}

		/** Each deletion takes an entry of the log, and changes nothing. */
		private static void skipIndexes(KvServer server, int count) {
			for (int done = 0; done < count; done += 500) {
				Stream.generate(() -> server.store().deleteRange(Requests.delete(Keys.of("missing"))))
					.limit(500)
					.toList()
					.forEach(CompletableFuture::join);
			}
		}

		/** Only their names are ever read. Links are quicker to create than files. */
		private void addSegments(String timeline, int count) throws IOException {
			Instant time = Instant.now().plus(this.offset);
			Path content = newFile();
			for (int index = 0; index < count; index++) {
				if (index % 1_000 == 0) {
					content = Files.createFile(newFile());
				}
				TimedPosition end = new TimedPosition(new StorePosition(index + 1L, 1), time);
				Files.createLink(file(new BackupObject(timeline, false, index, end, BackupKeys.PLAIN, "0".repeat(32))),
						content);
			}
		}

		private void passTime(KvServer server) {
			this.offset = this.offset.plus(MORE_THAN_THE_RETENTION);
			Instant earlier = Instant.now().plus(this.offset).minus(Duration.ofDays(1));
			await("a verification").atMost(PATIENCE)
				.until(() -> status(server).lastVerified(), (time) -> time != null && time.isAfter(earlier));
		}

	}

}
