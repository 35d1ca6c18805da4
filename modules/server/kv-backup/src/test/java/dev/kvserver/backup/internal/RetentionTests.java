package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import ch.qos.logback.classic.Level;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

class RetentionTests extends BackupFixture {

	/** Writes a key every six hours. Returns the revisions by their times. */
	private NavigableMap<Instant, Long> run(KvServer server, int days) {
		NavigableMap<Instant, Long> revisions = new TreeMap<>();
		for (int i = 0; i < 4 * days; i++) {
			long revision = archive(server, "a", "value");
			revisions.put(Instant.now().plus(this.offset), revision);
			verifyAfter(server, Duration.ofHours(6));
		}
		return revisions;
	}

	@Test
	@Tag("integration")
	void everyMomentWithinTheRetentionRemainsAndOlderOnesAreDeleted() {
		this.options = this.options.toBuilder().retention(Duration.ofDays(3)).build();
		this.offset = Duration.ofDays(-6);
		KvServer server = startVerified(null);
		NavigableMap<Instant, Long> revisions = run(server, 6);
		await("the deletion").until(() -> objects().get(0).revision() > 6);
		server.close();
		revisions.tailMap(Instant.now().minus(Duration.ofDays(3)).minusSeconds(60))
			.forEach((time,
					revision) -> assertThat(backups().restore(RestorePoints.at(revision), newFile(), true).revision())
						.isEqualTo(revision));
		assertThat(backups().list().get(0).snapshots()).isBetween(6, 10);
		assertThat(logged(Level.INFO)).anyMatch((line) -> line.contains("old objects of the timeline"));
		assertThat(backups().verify(null).revision()).isEqualTo(25);
	}

	@Test
	void theVerifiedChainRemainsWhileNoOtherIsVerified() {
		this.options = this.options.toBuilder().retention(Duration.ofHours(36)).build();
		KvServer server = startVerified(null);
		this.location.before = (operation, name) -> {
			if (operation.equals("get") && name.contains("/snapshots/")) {
				throw FaultyLocation.outage();
			}
		};
		for (int i = 0; i < 3; i++) {
			long revision = archive(server, "a", "value");
			this.offset = this.offset.plusDays(2);
			await("a snapshot")
				.until(() -> objects().stream().anyMatch((each) -> each.snapshot() && each.revision() == revision));
		}
		assertThat(restored(RestorePoints.at(1)).keys()).isEmpty();
		this.location.recover();
		await("the deletion").until(() -> objects().get(0).revision() > 1);
	}

	@Test
	@Tag("integration")
	void aSnapshotAfterAHoleIsNotThinnedOut() throws IOException {
		this.options = this.options.toBuilder().verifyInterval(Duration.ofMinutes(10)).build();
		KvServer server = startVerified(null);
		long revision = archive(server, "a", "value");
		Files.delete(file(objects().get(1)));
		verifyAfter(server, Duration.ofMinutes(10));
		run(server, 2);
		assertThat(restored(RestorePoints.at(revision)).keys()).containsOnlyKeys("a");
	}

	@Test
	void aLocationThatForbidsDeletionCausesNoFailure() {
		this.options = this.options.toBuilder().retention(Duration.ofHours(1)).build();
		this.location.fail("delete");
		KvServer server = startVerified(null);
		run(server, 1);
		assertThat(status(server).failures()).isZero();
		assertThat(backups().verify(null).revision()).isEqualTo(5);
		assertThat(objects().get(0).revision()).isEqualTo(1);
	}

	@Test
	@Tag("integration")
	void ancestorsAreDeletedButNoUnrelatedTimeline() throws IOException {
		String unrelated;
		try (KvServer other = start(server(null,
				BackupOptions.builder(new FaultyLocation(initialize(this.directory.resolve("other")))).build()))) {
			put(other, "a", "other");
			unrelated = awaitStatus(other, (status) -> status.lastSnapshot() != null).timeline();
		}
		this.options = this.options.toBuilder()
			.retention(Duration.ofDays(1))
			.restore(BackupOptions.Restore.IF_EMPTY)
			.build();
		for (int i = 0; i < 2; i++) {
			try (KvServer server = startVerified(null)) {
				archive(server, "a", "value");
			}
		}
		KvServer server = startVerified(null);
		for (String name : List.of(unrelated, Manifest.FOLDER + unrelated)) {
			copy("other/" + name, "bucket/" + name);
		}
		assertThat(backups().list()).hasSize(4);
		verifyAfter(server, Duration.ofHours(36));
		assertThat(backups().list()).hasSize(4);
		verifyAfter(server, Duration.ofHours(36));
		await("the deletion").until(() -> backups().list().stream().map(TimelineSummary::name).toList(),
				List.of(unrelated, status(server).timeline())::equals);
	}

}
