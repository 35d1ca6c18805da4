package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

class MemberDataTests {

	@TempDir
	Path directory;

	@ParameterizedTest
	@ValueSource(strings = { "data/log", "data", "wal", "." })
	void allFilesOfTheMemberAreSetAsideAndNoOthers(String walName) throws IOException {
		Path data = this.directory.resolve("data");
		Path wal = this.directory.resolve(walName).normalize();
		use(data, wal);
		Path other = Files.createFile(this.directory.resolve("notes.txt"));
		Files.createFile(data.resolve("revision-times.tmp"));
		MemberData member = files(data, wal);
		assertThat(member.hasOwnLog()).isTrue();
		List<Path> places = member.setAside(Instant.now());
		assertThat(member.hasOwnLog()).isFalse();
		assertThat(member.isMoving()).isFalse();
		assertThat(member.kind()).isEqualTo(MemberData.Kind.EMPTY);
		assertThat(other).exists();
		assertThat(data.resolve("revision-times.tmp")).doesNotExist();
		assertThat(places.get(0)).startsWith(data).isDirectoryContaining("glob:**/meta");
		assertThat(places.get(places.size() - 1)).isDirectoryRecursivelyContaining("glob:**-*.log");
	}

	@ParameterizedTest
	@ValueSource(strings = { "force-done", "force-done.tmp", "meta.tmp", "forced.tmp" })
	void nothingThatACrashLeavesPreventsARestore(String file) throws IOException {
		use(this.directory, this.directory.resolve("log"));
		Files.createFile(this.directory.resolve(file));
		files(this.directory, this.directory.resolve("log")).setAside(Instant.now());
		assertThatNoException().isThrownBy(() -> DataDirectory.requireRestorable(new FileDisk(), this.directory, null));
	}

	/** It was killed when another member joined, and may have continued alone. */
	@Test
	void singleServerWithAnEmptyDirectoryForAClusterHasData() throws IOException {
		use(this.directory, this.directory.resolve("log"));
		Files.createDirectory(this.directory.resolve("log").resolve("raft"));
		assertThat(new KvDataDirectory(this.directory, null).belongsToSingleServer()).isTrue();
	}

	/** A link to itself cannot be read, even by root. */
	@Test
	@DisabledOnOs(OS.WINDOWS)
	void directoryThatCannotBeReadIsNotTakenForAnEmptyOne() throws IOException {
		Path data = this.directory.resolve("data");
		Files.createSymbolicLink(data, data);
		assertThatExceptionOfType(StorageException.class).isThrownBy(() -> files(data, data.resolve("log")).kind())
			.withMessageContaining(data.toString());
	}

	private static MemberData files(Path data, Path wal) {
		return DataOpener.files(new FileDisk(), DataLayout.of(data, wal));
	}

	private static void use(Path data, Path wal) {
		StoreOptions store = StoreOptions.builder().dataDirectory(data).walDirectory(wal).build();
		KvServer.open(KvServerOptions.builder().store(store).build()).close();
	}

}
