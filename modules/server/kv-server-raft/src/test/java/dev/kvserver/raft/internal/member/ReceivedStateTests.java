package dev.kvserver.raft.internal.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ReceivedStateTests {

	private static final long INDEX = 7;

	private final Disk disk = new FileDisk();

	@TempDir
	Path directory;

	@BeforeEach
	void save() {
		try (Storage storage = RocksStorage.open(this.directory.resolve("db"), RocksOptions.DEFAULTS);
				MvccStore store = Fixtures.openStore(storage, Fixtures.MVCC_OPTIONS)) {
			store.commit(INDEX, 1);
			storage.save(files());
		}
	}

	private Path files() {
		return this.directory.resolve("received");
	}

	@Test
	void intactFilesAreNotChanged() {
		List<Path> before = this.disk.list(files());
		assertThat(new ReceivedState(files(), INDEX).verifyOrDelete(this.disk)).isTrue();
		assertThat(this.disk.list(files())).isEqualTo(before);
	}

	@Test
	void olderStateIsDeleted() {
		assertThat(new ReceivedState(files(), INDEX + 1).verifyOrDelete(this.disk)).isFalse();
		assertThat(files()).doesNotExist();
	}

	@ParameterizedTest
	@CsvSource({ ".sst,true", ".sst,false", "MANIFEST,true", "MANIFEST,false", "CURRENT,true", "CURRENT,false" })
	void damagedStateIsDeleted(String name, boolean missing) throws IOException {
		Path file = this.disk.list(files())
			.stream()
			.filter((each) -> each.getFileName().toString().contains(name))
			.findFirst()
			.orElseThrow();
		byte[] content = Files.readAllBytes(file);
		content[10] ^= 1;
		Files.delete(file);
		if (!missing) {
			Files.write(file, content);
		}
		assertThat(new ReceivedState(files(), INDEX).verifyOrDelete(this.disk)).isFalse();
		assertThat(files()).doesNotExist();
	}

}
