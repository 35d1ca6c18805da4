package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.fuzz.FuzzTarget;
import dev.kvserver.fuzz.Parts;
import dev.kvserver.fuzz.Samples;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Lists and restores a backup. An input has the manifest and the changes after a fixed
 * snapshot, before they are compressed and get their checksums.
 */
class BackupFuzzTests extends FuzzTarget {

	/** Stands for the name of the snapshot, which is different in each run. */
	private static final String SNAPSHOT = "$S";

	private final BackupLocation location = BackupLocation.of(this.directory.resolve("location").toUri().toString());

	private final Repository repository = new Repository(this.location, BackupKeys.NONE);

	private final Timeline timeline = backUp();

	private final BackupObject segment = requireNonNull(
			Iterables.getLast(this.timeline.segments().after(this.timeline.snapshots().get(0).index(), Long.MAX_VALUE)))
		.segment();

	private final byte[] seed;

	BackupFuzzTests() throws IOException {
		String manifest = requireNonNull(this.timeline.manifest()).toText().replaceFirst("checksum=.*\n", "");
		try (InputStream changes = this.repository
			.unpack(new Repository.Packed(this.segment, file(this.segment.name()), 0))) {
			this.seed = Parts
				.join(List.of(Parts.bytes(manifest.replace(snapshotName(), SNAPSHOT)), changes.readAllBytes()));
		}
		Files.delete(file(this.segment.name()));
	}

	/** With this interval, the server uploads the changes when it stops. */
	private Timeline backUp() throws IOException {
		Files.createDirectories(file(Manifest.FOLDER));
		BackupOptions options = BackupOptions.builder(this.location).interval(Duration.ofHours(1)).build();
		try (KvServer server = KvServer.open(Samples.withUser().backup(options).build())) {
			server.listen();
			await("a verified snapshot").until(server::backupStatus,
					(status) -> status != null && status.lastVerified() != null);
			Samples.write(server.store());
		}
		return new Catalog(this.repository).find(RestorePoint.LATEST);
	}

	@Override
	protected void read(byte[] input) throws IOException {
		try {
			restore(input);
		}
		catch (BackupException ex) {
			// The backup is refused.
		}
	}

	@Override
	protected List<byte[]> seeds() {
		return List.of(this.seed);
	}

	@Test
	void seedIsRestored() throws IOException {
		assertThat(this.timeline.snapshots()).extracting(BackupObject::revision).containsExactly(1L);
		assertThat(restore(this.seed).revision()).isEqualTo(5);
	}

	private RestoredState restore(byte[] input) throws IOException {
		List<byte[]> parts = Parts.split(input);
		String manifest = Parts.text(parts.get(0)).replace(SNAPSHOT, snapshotName());
		Files.writeString(file(Manifest.FOLDER + this.timeline.name()), manifest + "checksum="
				+ Hashing.sha256().hashString(this.timeline.name() + manifest, StandardCharsets.UTF_8) + "\n");
		try (Workspace workspace = new Workspace(this.directory, 0)) {
			Repository.Packed changes = this.repository.pack(this.segment, workspace,
					(out) -> out.write(Iterables.getLast(parts)));
			Path uploaded = Files.move(changes.file(), file(changes.object().name()));
			try (Backups backups = new Backups(this.location, BackupKeys.NONE, BackupProgress.NONE)) {
				assertThat(backups.list()).isNotEmpty();
				return backups.restore(RestorePoint.LATEST, workspace.newFile(), false);
			}
			finally {
				Files.delete(uploaded);
			}
		}
	}

	private String snapshotName() {
		return this.timeline.snapshots().get(0).name();
	}

	private Path file(String object) {
		return this.directory.resolve("location").resolve(object);
	}

	@Override
	protected void stop() {
		this.repository.close();
	}

}
