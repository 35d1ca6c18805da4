package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/** The releases of RocksDB. The application's dependencies decide which one runs. */
final class RocksVersion {

	/**
	 * The oldest supported version, which the {@code oldest} stage of {@code .ci/run}
	 * tests.
	 */
	static final Version OLDEST = Version.parse("9.7.3");

	private static final Pattern IN_OPTIONS = Pattern.compile("rocksdb_version=(\\d{1,3}\\.\\d{1,3}\\.\\d{1,3})");

	private RocksVersion() {
	}

	/** The version of the native library, which must be loaded. */
	static Version running() {
		RocksDB.Version version = RocksDB.rocksdbVersion();
		return Version.parse(version.getMajor() + "." + version.getMinor() + "." + version.getPatch());
	}

	/**
	 * Returns the newest version named in a database's option files, or {@code null} if
	 * the files cannot be read. Blocks on the disk.
	 */
	static @Nullable Version writerOf(Path directory) {
		StringBuilder options = new StringBuilder();
		try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "OPTIONS-*")) {
			for (Path file : files) {
				options.append(Files.readString(file, StandardCharsets.ISO_8859_1));
			}
		}
		catch (IOException ex) {
			return null;
		}
		return IN_OPTIONS.matcher(options)
			.results()
			.map((found) -> Version.parse(found.group(1)))
			.max(Version::compareTo)
			.orElse(null);
	}

	/** Tells the user how to get a version. */
	static String remedy(Version version) {
		return ("No data was changed. Use org.rocksdb:rocksdbjni %1$s or later. With Maven, set that version in "
				+ "<dependencyManagement>. With Gradle, add \"implementation 'org.rocksdb:rocksdbjni:%1$s'\", "
				+ "and remove what forces an older version.")
			.formatted(version);
	}

}
