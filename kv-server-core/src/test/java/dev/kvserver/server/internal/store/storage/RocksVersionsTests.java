package dev.kvserver.server.internal.store.storage;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.OfflineSnapshot;
import dev.kvserver.server.options.KvServerOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Files that another version of RocksDB has written. */
class RocksVersionsTests {

	private static final int KEYS = 5_000;

	@TempDir
	Path directory;

	@Test
	void aLaterFormatIsRefusedBeforeAFileIsChanged() throws IOException {
		Path data = this.directory.resolve("data");
		Path database = DataFile.DATABASE.in(data);
		KvServerOptions options = KvServerOptions.builder().dataDirectory(data).build();
		KvServer.open(options).close();
		setWriter(database);
		setTableFormat(database, 99);
		Map<Path, String> before = describeFiles();
		assertThat(List.<ThrowingCallable>of(() -> KvServer.open(options), () -> RocksStorage.openSaved(database),
				() -> OfflineSnapshot.save(new OfflineFiles(data, null), this.directory.resolve("snapshot.db"))))
			.allSatisfy((use) -> assertThatExceptionOfType(UnsupportedFormatException.class).isThrownBy(use)
				.withMessageContainingAll("RocksDB 99.1.0", "RocksDB " + RocksVersion.running(), "Maven", "Gradle"));
		assertThat(describeFiles()).isEqualTo(before);
		setTableFormat(database, 6);
		KvServer.open(options).close();
	}

	@Test
	void anUnknownFormatWithoutALaterWriterIsDamage() throws IOException {
		Round.play(this.directory, 0);
		Path database = this.directory.resolve("db");
		setTableFormat(database, 99);
		assertThatExceptionOfType(StorageException.class)
			.isThrownBy(() -> RocksStorage.open(database, RocksOptions.DEFAULTS))
			.withMessageContaining("damaged");
	}

	@ParameterizedTest
	@ValueSource(strings = { "*.sst", "MANIFEST-*", "CURRENT" })
	void zerosInTheFilesOfALaterWriterAreDamage(String names) throws IOException {
		Round.play(this.directory, 0);
		Path database = this.directory.resolve("db");
		setWriter(database);
		try (DirectoryStream<Path> files = Files.newDirectoryStream(database, names)) {
			for (Path file : files) {
				Files.write(file, new byte[(int) Files.size(file)]);
			}
		}
		assertThatExceptionOfType(StorageException.class)
			.isThrownBy(() -> RocksStorage.open(database, RocksOptions.DEFAULTS));
	}

	@Test
	@Tag("oldest-rocksdb")
	@EnabledIfSystemProperty(named = "kv.rocksdb.current", matches = ".+")
	void theOldestAndTheCurrentVersionContinueTheFilesOfEachOther() throws Exception {
		RocksLibrary.load();
		assertThat(RocksVersion.running()).isEqualTo(RocksVersion.OLDEST);
		for (int round = 0; round < 4; round += 2) {
			String classPath = System.getProperty("kv.rocksdb.current") + File.pathSeparator
					+ System.getProperty("java.class.path");
			ChildProcess.java(classPath, Round.class, "-XX:TieredStopAtLevel=1")
				.arguments(this.directory.toString(), Integer.toString(round))
				.run()
				.expect(0);
			assertThat(RocksVersion.writerOf(this.directory.resolve("db"))).isNotNull()
				.isNotEqualTo(RocksVersion.OLDEST);
			Round.play(this.directory, round + 1);
		}
		assertThatExceptionOfType(UnsupportedFormatException.class)
			.isThrownBy(() -> RocksStorage.open(this.directory.resolve("flags0"), RocksOptions.DEFAULTS));
	}

	private static void setWriter(Path database) throws IOException {
		try (DirectoryStream<Path> files = Files.newDirectoryStream(database, "OPTIONS-*")) {
			for (Path file : files) {
				Files.writeString(file,
						Files.readString(file).replaceAll("rocksdb_version=.*", "rocksdb_version=99.1.0"));
			}
		}
	}

	/** A table ends with its format in four bytes, and a magic number in eight. */
	private static void setTableFormat(Path database, int format) throws IOException {
		try (DirectoryStream<Path> files = Files.newDirectoryStream(database, "*.sst")) {
			for (Path file : files) {
				byte[] content = Files.readAllBytes(file);
				content[content.length - 12] = (byte) format;
				Files.write(file, content);
			}
		}
	}

	private Map<Path, String> describeFiles() throws IOException {
		try (Stream<Path> files = Files.walk(this.directory)) {
			return files.collect(Collectors.toMap((file) -> file,
					(file) -> file.toFile().length() + " " + file.toFile().lastModified()));
		}
	}

	/** Reads the store and the snapshot of the previous round, and writes the next. */
	static final class Round {

		private Round() {
		}

		public static void main(String[] args) throws RocksDBException {
			play(Path.of(args[0]), Integer.parseInt(args[1]));
			writeWithFlags(Path.of(args[0], "flags" + args[1]));
		}

		/** Such a store opens with an earlier version, which only fails to read it. */
		private static void writeWithFlags(Path database) throws RocksDBException {
			try (Options options = new Options().setCreateIfMissing(true)
				.setTableFormatConfig(new BlockBasedTableConfig().setFormatVersion(6).setUniformCvThreshold(1));
					RocksDB db = RocksDB.open(options, database.toString())) {
				db.createColumnFamily(new ColumnFamilyDescriptor("meta".getBytes(StandardCharsets.US_ASCII))).close();
				for (int i = 0; i < KEYS; i++) {
					db.put(bytes(i, 4), bytes(i, 200));
				}
				db.compactRange();
			}
		}

		static void play(Path directory, int round) {
			try (Storage storage = RocksStorage.open(directory.resolve("db"), RocksOptions.DEFAULTS)) {
				if (round > 0) {
					verify(storage, round);
					try (Storage saved = RocksStorage.openSaved(directory.resolve("saved" + (round - 1)))) {
						verify(saved, round);
					}
				}
				// Leaves tables of a compaction, and of a flush with deletions.
				write(storage, round, false);
				write(storage, round, false);
				storage.defragment();
				write(storage, round, true);
				storage.save(directory.resolve("saved" + round));
			}
		}

		private static void write(Storage storage, int round, boolean deleting) {
			try (WriteBatch batch = storage.newBatch()) {
				for (int i = round * KEYS; i < (round + 1) * KEYS; i++) {
					if (!deleting) {
						batch.put(bucket(i), bytes(i, 4), bytes(i, 200));
					}
					else if (i % 3 == 0) {
						batch.delete(bucket(i), bytes(i, 4));
					}
				}
				storage.write(batch);
			}
			storage.flush();
		}

		private static void verify(Storage storage, int rounds) {
			for (int i = 0; i < rounds * KEYS; i++) {
				assertThat(storage.get(bucket(i), bytes(i, 4))).isEqualTo((i % 3 == 0) ? null : bytes(i, 200));
			}
		}

		private static Bucket bucket(int number) {
			return (number % 2 == 0) ? Bucket.KEY : Bucket.LEASE;
		}

		private static byte[] bytes(int number, int length) {
			return ByteBuffer.allocate(length).putInt(number).array();
		}

	}

}
