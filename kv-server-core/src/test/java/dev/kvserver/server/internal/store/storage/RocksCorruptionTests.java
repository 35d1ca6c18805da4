package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.failure.StorageException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/** Each way of using damaged files reports the damage. */
class RocksCorruptionTests {

	private static final int KEYS = 100;

	private final List<String> reports = new ArrayList<>();

	@TempDir
	Path directory;

	@ParameterizedTest
	@ValueSource(strings = { "get", "scan", "defragment", "save" })
	void damageIsReportedAndVerifiedAtTheNextStart(String use) throws IOException {
		Path table;
		try (Storage storage = openFilled()) {
			table = largest(".sst");
			change(table);
			storage.verifyAfterDamage();
			assertThatExceptionOfType(StorageException.class).isThrownBy(() -> use(storage, use))
				.withMessageContaining("remove it from the cluster");
			assertThat(this.reports).singleElement().asString().contains(table.getFileName().toString());
		}
		try (Storage storage = open()) {
			assertThatExceptionOfType(StorageException.class).isThrownBy(storage::verifyAfterDamage);
		}
		change(table);
		try (Storage storage = open()) {
			storage.verifyAfterDamage();
		}
		assertThat(this.directory.resolve("db").resolve("DAMAGED")).doesNotExist();
	}

	private void use(Storage storage, String use) {
		switch (use) {
			case "get" -> Stream.iterate(0, (i) -> i + 1).limit(KEYS).forEach((i) -> storage.get(Bucket.KEY, key(i)));
			case "scan" -> {
				try (Storage.Scan scan = storage.scan(Bucket.KEY, new byte[0], null)) {
					while (scan.next()) {
						assertThat(scan.value()).isEqualTo(new byte[1_000]);
					}
				}
			}
			case "defragment" -> {
				write(storage, 2);
				storage.defragment();
			}
			default -> storage.save(this.directory.resolve("saved"));
		}
	}

	@ParameterizedTest
	@CsvSource({ ".sst,delete", ".sst,shorten", "MANIFEST,delete", "MANIFEST,shorten", "MANIFEST,change",
			"MANIFEST,blank", "OPTIONS,delete" })
	void damagedFilesAreNotSaved(String name, String damage) throws IOException {
		boolean deletesOpenFile = damage.equals("delete") && !name.equals("OPTIONS");
		assumeFalse(deletesOpenFile && OS.WINDOWS.isCurrentOs(), "Windows can keep a deleted file until it is closed");
		try (Storage storage = openFilled()) {
			Path file = largest(name);
			byte[] content = Files.readAllBytes(file);
			switch (damage) {
				case "delete" -> Files.delete(file);
				case "shorten" -> Files.write(file, Arrays.copyOf(content, content.length / 2));
				case "blank" ->
					Files.write(file, Arrays.copyOf(Arrays.copyOf(content, content.length / 2), content.length));
				default -> change(file);
			}
			assertThatExceptionOfType(StorageException.class).isThrownBy(() -> use(storage, "save"));
			assertThat(this.reports).hasSize(1);
		}
	}

	/**
	 * RocksDB opens a file when it first reads it, which fails with an I/O error here.
	 */
	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows can keep a deleted file until it is closed")
	void valueThatCannotBeReadIsNotReportedAsAbsent() throws IOException {
		Path db = this.directory.resolve("db");
		List<byte[]> keys = IntStream.range(0, 30).mapToObj(RocksCorruptionTests::key).toList();
		RocksOptions fewFiles = new RocksOptions(1 << 20, 0, 20, 2);
		try (Storage storage = RocksStorage.open(db, fewFiles)) {
			for (byte[] key : keys) {
				try (WriteBatch batch = storage.newBatch()) {
					batch.put(Bucket.KEY, key, key);
					storage.write(batch);
				}
				storage.flush();
			}
		}
		try (Storage storage = RocksStorage.open(db, fewFiles); Stream<Path> files = Files.list(db)) {
			storage.onDamage(this.reports::add);
			for (Path table : files.filter((file) -> file.toString().endsWith(".sst")).toList()) {
				Files.delete(table);
			}
			assertThatExceptionOfType(StorageException.class).isThrownBy(() -> storage.getAll(Bucket.KEY, keys));
			assertThat(this.reports).hasSize(1);
		}
	}

	@Test
	void otherFailuresAreNotReportedAsCorruption() throws IOException {
		Files.createDirectory(this.directory.resolve("saved"));
		try (Storage storage = openFilled()) {
			assertThatExceptionOfType(StorageException.class).isThrownBy(() -> use(storage, "save"));
			assertThat(this.reports).isEmpty();
		}
	}

	private Storage open() {
		Storage storage = RocksStorage.open(this.directory.resolve("db"), RocksOptions.DEFAULTS);
		storage.onDamage(this.reports::add);
		return storage;
	}

	private Storage openFilled() {
		Storage storage = open();
		write(storage, KEYS);
		storage.flush();
		return storage;
	}

	private static void write(Storage storage, int keys) {
		try (WriteBatch batch = storage.newBatch()) {
			for (int i = 0; i < keys; i++) {
				batch.put(Bucket.KEY, key(i), new byte[1_000]);
			}
			storage.write(batch);
		}
	}

	private static byte[] key(int number) {
		return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
	}

	private Path largest(String name) throws IOException {
		try (Stream<Path> files = Files.list(this.directory.resolve("db"))) {
			return files.filter((file) -> file.getFileName().toString().contains(name))
				.max(Comparator.<Path>comparingLong((file) -> file.toFile().length())
					.thenComparing(Comparator.naturalOrder()))
				.orElseThrow();
		}
	}

	/** Changes a bit, or changes it back. */
	private static void change(Path file) throws IOException {
		byte[] content = Files.readAllBytes(file);
		content[content.length / 2] ^= 1;
		Files.write(file, content);
	}

}
