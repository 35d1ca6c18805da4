package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.MissingLibraryException;
import dev.kvserver.server.internal.shared.failure.NativeLibraryException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RocksDB's native library, loaded once per JVM. */
public final class RocksLibrary {

	private static final Logger logger = LoggerFactory.getLogger(RocksLibrary.class);

	/** The directory into which RocksDB unpacks its library. */
	private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

	/**
	 * The error message if the first attempt to load the library failed. Loading is not
	 * retried, since RocksDB may hang in a second attempt. Guarded by the class.
	 */
	private static @Nullable String failure;

	private RocksLibrary() {
	}

	/**
	 * Loads the library, and checks that it can read a database. Does not change the
	 * database's files. Blocks on the disk.
	 * @param database the directory of the database, which need not exist
	 * @throws UnsupportedFormatException if the library is too old for this build or for
	 * the files
	 * @throws StorageException if the library cannot use the path
	 */
	public static void requireFor(Path database) {
		MissingLibraryException.requireRocksDb("a data directory");
		requireUsablePath(database.toAbsolutePath().normalize());
		load();
		Version writer = RocksVersion.writerOf(database);
		if (writer != null && RocksVersion.running().compareTo(writer) < 0 && RocksFiles.hasUnknownFormat(database)) {
			throw new UnsupportedFormatException(
					"RocksDB %s has written %s in a format that RocksDB %s on the class path cannot read."
						.formatted(writer, database, RocksVersion.running()),
					RocksVersion.remedy(writer));
		}
	}

	/**
	 * Rejects a path with supplementary characters. RocksDB receives paths in JNI's
	 * modified UTF-8, which encodes these characters differently, so it would look for
	 * the wrong file name.
	 */
	private static void requireUsablePath(Path database) {
		if (database.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
			throw new StorageException("""
					RocksDB cannot open %s, since the path has an emoji or another character above U+FFFF. Set \
					'kv.server.store.data-dir' (the command: --data-dir), or with a database %s, to a path without \
					one. That can be a symbolic link to this directory\
					""".formatted(database, CopyDirectory.SETTING), null);
		}
	}

	/**
	 * Loads the library unless it is already loaded.
	 * @throws NativeLibraryException if this fails; the message says how to continue
	 * @throws UnsupportedFormatException if it is too old
	 */
	static synchronized void load() {
		if (failure != null) {
			throw exception(new UnsatisfiedLinkError(failure));
		}
		try {
			if (System.getenv(DIRECTORY_VARIABLE) == null) {
				loadUnpacked();
			}
			RocksDB.loadLibrary();
		}
		catch (RuntimeException | LinkageError ex) {
			failure = String.valueOf(ex.getMessage());
			throw exception(ex);
		}
		try {
			if (RocksVersion.running().compareTo(RocksVersion.OLDEST) < 0) {
				throw tooOld("RocksDB " + RocksVersion.running());
			}
		}
		catch (NoSuchMethodError | NoClassDefFoundError ex) {
			throw tooOld("one before 7.0, which does not tell its version");
		}
	}

	private static UnsupportedFormatException tooOld(String found) {
		return new UnsupportedFormatException("KV Server %s needs RocksDB %s or later, but the class path has %s."
			.formatted(Build.CURRENT.version(), RocksVersion.OLDEST, found), RocksVersion.remedy(RocksVersion.OLDEST));
	}

	private static NativeLibraryException exception(Throwable cause) {
		return new NativeLibraryException(
				"RocksDB's native library could not be loaded on %s/%s with java.io.tmpdir %s: %s. ".formatted(
						System.getProperty("os.name"), System.getProperty("os.arch"),
						System.getProperty("java.io.tmpdir"), cause.getMessage())
						+ "It is unpacked into a directory that must be writable and must allow execution: set "
						+ "ROCKSDB_SHAREDLIB_DIR to such a directory, or run without a data directory. "
						+ "On Alpine, it needs the package libstdc++. On Windows, it needs a JDK for x64",
				cause);
	}

	/**
	 * Uses a library that was unpacked before. If this is not possible, RocksDB unpacks
	 * it again.
	 */
	private static void loadUnpacked() {
		URL resource = RocksDB.class.getClassLoader().getResource(Environment.getJniLibraryFileName("rocksdb"));
		if (resource == null) {
			return;
		}
		try {
			Path directory = UnpackedLibrary.directory(Path.of(System.getProperty("java.io.tmpdir")), resource,
					Environment.getJniLibraryFileName("rocksdbjni"));
			if (directory != null) {
				RocksDB.loadLibrary(List.of(directory.toString()));
			}
		}
		catch (IOException | UnsatisfiedLinkError ex) {
			logger.debug("RocksDB's native library is unpacked anew", ex);
		}
	}

}
