package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Damaged objects are noticed, by the command and by the server. */
class VerificationTests extends BackupFixture {

	/** Leaves two snapshots, with two segments after each. */
	private KvServer fill() {
		KvServer server = startVerified("data");
		archive(server, "a", "1");
		archive(server, "a", "2");
		verifyAfter(server, Duration.ofHours(6));
		archive(server, "a", "3");
		archive(server, "a", "4");
		return server;
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", KEY_A })
	@Tag("more-integration")
	void everyCutDroppedChangedAndExchangedObjectIsNoticed(String key) throws IOException {
		this.options = this.options.toBuilder().keys(BackupKeys.of(List.of(key))).build();
		fill().close();
		List<Path> files = new ArrayList<>(objects().stream().map(this::file).toList());
		files.add(bucket().resolve(Manifest.FOLDER + backups().list().get(0).name()));
		assertThat(files).hasSize(7);
		for (Path file : files) {
			byte[] content = Files.readAllBytes(file);
			byte[] flipped = content.clone();
			flipped[content.length / 2] ^= 1;
			List<byte[]> wrong = new ArrayList<>(List.of(new byte[0], Arrays.copyOf(content, content.length - 1),
					Arrays.copyOf(content, content.length + 1), flipped));
			for (Path other : files) {
				if (!other.equals(file)) {
					wrong.add(Files.readAllBytes(other));
				}
			}
			for (byte[] bytes : wrong) {
				Files.write(file, bytes);
				assertDamaged(file);
			}
			Files.delete(file);
			assertDamaged(file);
			Files.write(file, content);
		}
		assertThat(backups().verify(null).revision()).isEqualTo(5);
	}

	private void assertDamaged(Path file) {
		assertThatThrownBy(() -> backups().verify(null), "%s", file).isInstanceOfSatisfying(BackupException.class,
				(failure) -> assertThat(failure.kind()).isEqualTo(BackupException.Kind.DAMAGED));
	}

	@ParameterizedTest
	@CsvSource({ "3, cut", "3, dropped", "4, cut", "4, dropped", "5, cut", "5, dropped" })
	@Tag("integration")
	void theServerNoticesDamageOfTheNewestChainAndRepairsIt(long revision, String damage) throws IOException {
		this.options = this.options.toBuilder().verifyInterval(Duration.ofMinutes(10)).build();
		KvServer server = fill();
		Path file = file(objects().stream()
			.filter((each) -> each.revision() == revision && each.snapshot() == (revision == 3))
			.findAny()
			.orElseThrow());
		Files.delete(file);
		if (damage.equals("cut")) {
			Files.write(file, new byte[10]);
		}
		this.location.before = (operation, name) -> {
			if (operation.equals("put") && name.contains("/snapshots/")) {
				throw FaultyLocation.outage();
			}
		};
		this.offset = this.offset.plusMinutes(11);
		awaitStatus(server, (status) -> status.failures() > 1);
		assertThat(status(server).problems()).anyMatch((problem) -> problem.contains("The verification has failed"));
		this.location.recover();
		verifyAfter(server, Duration.ofMinutes(11));
		awaitStatus(server, (status) -> status.problems().isEmpty());
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
	}

	@Test
	void aValidSegmentWithOtherContentDiffersFromTheLiveData() throws IOException {
		this.options = this.options.toBuilder().verifyInterval(Duration.ofMinutes(10)).build();
		KvServer server = startVerified("data");
		grant(server, 7);
		awaitArchived(server);
		BackupObject segment = objects().get(1);
		Files.delete(file(segment));
		try (Repository repository = new Repository(this.location, BackupKeys.NONE);
				Workspace workspace = new Workspace(this.directory, 0)) {
			repository.upload(repository.pack(segment, workspace,
					(out) -> SegmentFormat.write(new BackupFormat(Build.CURRENT.defaultLevel(), "test"),
							new BackupFormatTests.Listed(List.of(segment.end()), List.of()), out)));
		}
		assertThat(restored(RestorePoint.LATEST).leases()).isEmpty();
		assertThat(verifyAfter(server, Duration.ofMinutes(11)).failures()).isEqualTo(1);
		assertThat(restored(RestorePoint.LATEST).leases()).containsOnly(7L);
	}

	@Test
	void aDamagedSnapshotIsReplacedByAnOlderOneWithMoreChanges() throws IOException {
		KvServer server = fill();
		Files.write(file(objects().stream().filter(BackupObject::snapshot).toList().get(1)), new byte[10]);
		assertThat(restored(RestorePoint.LATEST)).isEqualTo(StoreContent.of(server));
		assertThatThrownBy(() -> backups().verify(null)).hasMessageContaining("can still be restored: revision 5");
	}

	@Test
	void aDamagedSegmentFailsTheRestoreAndNamesWhatCanBeRestored() throws IOException {
		fill().close();
		Files.write(file(objects().get(5)), new byte[10]);
		Path target = this.directory.resolve("out/restored.db");
		Files.createDirectory(this.directory.resolve("out"));
		assertThatThrownBy(() -> backups().restore(RestorePoint.LATEST, target, false))
			.hasMessageContainingAll(objects().get(5).name() + " is damaged", "can be restored: revision 4");
		assertThat(target.getParent()).isEmptyDirectory();
		assertThat(backups().restore(RestorePoints.at(4), target, false).revision()).isEqualTo(4);
	}

}
