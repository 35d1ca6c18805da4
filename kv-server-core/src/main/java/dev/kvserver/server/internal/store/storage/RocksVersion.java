package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/** A release of RocksDB. The application's dependencies decide which one runs. */
record RocksVersion(int major, int minor, int patch) {

	/** The stage {@code oldest} of {@code .ci/run} tests this one. */
	static final RocksVersion OLDEST = new RocksVersion(9, 7, 3);

	private static final Comparator<RocksVersion> ORDER = Comparator.comparingInt(RocksVersion::major)
		.thenComparingInt(RocksVersion::minor)
		.thenComparingInt(RocksVersion::patch);

	private static final Pattern IN_OPTIONS = Pattern.compile("rocksdb_version=(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})");

	/** The version of the native library, which must be loaded. */
	static RocksVersion running() {
		RocksDB.Version version = RocksDB.rocksdbVersion();
		return new RocksVersion(version.getMajor(), version.getMinor(), version.getPatch());
	}

	/**
	 * The newest version that the option files of a database name, {@code null} if they
	 * cannot be read. Blocks on the disk.
	 */
	static @Nullable RocksVersion writerOf(Path directory) {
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
			.map((found) -> new RocksVersion(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2)),
					Integer.parseInt(found.group(3))))
			.max(ORDER)
			.orElse(null);
	}

	boolean isBefore(RocksVersion other) {
		return ORDER.compare(this, other) < 0;
	}

	/** Tells the user how to get this version. */
	String remedy() {
		return ("No data was changed. Use org.rocksdb:rocksdbjni %1$s or later. With Maven, set that version in "
				+ "<dependencyManagement>. With Gradle, add \"implementation 'org.rocksdb:rocksdbjni:%1$s'\", "
				+ "and remove what forces an older version.")
			.formatted(this);
	}

	@Override
	public String toString() {
		return this.major + "." + this.minor + "." + this.patch;
	}

}
