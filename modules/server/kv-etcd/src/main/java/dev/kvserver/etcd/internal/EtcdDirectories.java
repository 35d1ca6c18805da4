package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.KvDataDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories that etcd's flags name. As with etcd, the data is in {@code member}
 * below the data directory, which scripts use to detect an existing member.
 *
 * @param directory the data directory
 * @param log the directory of the log, {@code null} to keep the log below {@code member}
 */
record EtcdDirectories(Path directory, @Nullable Path log) {

	private static final Logger logger = LoggerFactory.getLogger(EtcdDirectories.class);

	private static final String MEMBER = "member";

	/** Where the files of an etcd are kept after its data was imported. */
	private static final String REPLACED = "member-of-etcd";

	private static final Path DATABASE = Path.of("snap", "db");

	private static final String LOG = "wal";

	/** A file that only exists once this server's data is complete. */
	private static final String COMPLETE = "meta";

	/** Shows that the data of an etcd was imported, and is not needed any more. */
	private static final String IMPORTED = "imported";

	private static final String FIELD = "data-dir";

	/** The location according to the flags. */
	static EtcdDirectories of(FlagValues values) {
		String directory = values.text(EtcdFlag.DATA_DIR);
		String log = values.text(EtcdFlag.WAL_DIR);
		if (directory.isEmpty()) {
			directory = values.text(EtcdFlag.NAME) + ".etcd";
			logger.atWarn().addKeyValue(FIELD, directory).log("'data-dir' was empty; using default");
		}
		return new EtcdDirectories(Path.of(directory), log.isEmpty() ? null : Path.of(log));
	}

	Path member() {
		return this.directory.resolve(MEMBER);
	}

	/**
	 * Looks for the data of a member, and logs the result.
	 * @return whether the directory has a member's data
	 * @throws FatalException if the directory cannot be read
	 */
	boolean isInitialized() throws FatalException {
		boolean initialized = false;
		for (String name : names()) {
			if (name.equals(MEMBER) || name.equals(REPLACED)) {
				initialized |= name.equals(MEMBER) || !isImported();
			}
			else if (!name.startsWith(REPLACED + ".")) {
				logger.atWarn()
					.addKeyValue("filename", name)
					.addKeyValue(FIELD, this.directory)
					.log("found invalid file under data directory");
			}
		}
		logger.atInfo()
			.addKeyValue(FIELD, this.directory)
			.addKeyValue("dir-type", initialized ? MEMBER : "empty")
			.log(initialized ? "server has already been initialized" : "Initialize and start etcd server");
		return initialized;
	}

	/**
	 * If the directory has etcd's data, or a snapshot that was restored with
	 * {@code etcdutl snapshot restore}, moves those files to another directory, where
	 * they are kept.
	 * @return the database to import, {@code null} if there is data of this server or no
	 * data
	 * @throws FatalException if the files cannot be moved
	 */
	@Nullable Path databaseOfEtcd() throws FatalException {
		Path replaced = replaced();
		Path database = replaced.resolve(DATABASE);
		try {
			if (hasEtcdData()) {
				requireStopped();
				// Remove a stale marker: etcd may have run again since an import.
				Files.deleteIfExists(member().resolve(IMPORTED));
				keepEarlierFiles();
				Files.move(member(), replaced);
				logger.atInfo()
					.addKeyValue(FIELD, this.directory)
					.addKeyValue("kept", replaced)
					.log("found data of etcd");
			}
			// An interrupted import is repeated.
			if (!exists(database) || isImported()) {
				return null;
			}
			if (exists(member().resolve(COMPLETE))) {
				noteImport();
				return null;
			}
			if (this.log != null) {
				Path kept = Files.createDirectories(replaced.resolve(LOG));
				for (Path file : logOfEtcd(this.log)) {
					Files.move(file, kept.resolve(String.valueOf(file.getFileName())),
							StandardCopyOption.REPLACE_EXISTING);
				}
			}
			return database;
		}
		catch (IOException ex) {
			throw new FatalException("failed to keep the files of etcd", "error", ex.toString());
		}
	}

	/**
	 * Makes room for etcd's files by adding a number to the name of the directory from an
	 * earlier import.
	 */
	private void keepEarlierFiles() throws IOException, FatalException {
		if (!exists(replaced())) {
			return;
		}
		if (!isImported()) {
			// The newer files may come from an etcd that started without data.
			throw new FatalException("the directory has the data of two etcds", "error",
					"the import of " + replaced() + " was not completed. Move either it or " + member()
							+ " to another directory; the other one is then imported");
		}
		int number = 1;
		while (exists(this.directory.resolve(REPLACED + "." + number))) {
			number++;
		}
		Files.move(replaced(), this.directory.resolve(REPLACED + "." + number));
	}

	/**
	 * Records that etcd's data was imported. Without this marker, the data would be
	 * imported again after an operator deletes the member directory.
	 */
	void noteImport() throws IOException {
		if (!isImported()) {
			Files.createFile(replaced().resolve(IMPORTED));
		}
	}

	/**
	 * Called when the directory has a member. Creates etcd's log directory, which stays
	 * empty, because k3s, RKE2 and scripts use it to detect a member. No placeholder is
	 * created for etcd's database, so a script that copies the database as a backup
	 * fails.
	 */
	void noteMember() {
		try {
			if (this.log == null) {
				Files.createDirectories(member().resolve(LOG));
			}
		}
		catch (IOException ex) {
			logger.atWarn().addKeyValue("error", ex.toString()).log("failed to create WAL directory");
		}
	}

	/** Where the files of an etcd are kept. */
	Path replaced() {
		return this.directory.resolve(REPLACED);
	}

	private boolean isImported() {
		return exists(replaced().resolve(IMPORTED));
	}

	/** Whether there is data of an etcd that was not imported completely. */
	boolean needsImport() {
		return hasEtcdData() || (exists(replaced().resolve(DATABASE)) && !isImported());
	}

	/** Whether the directory has the data of an etcd. */
	boolean hasEtcdData() {
		return exists(member().resolve(DATABASE));
	}

	/**
	 * Checks that the data of an etcd can be taken over.
	 * @param forced whether it may have been a member of a cluster
	 * @throws FatalException if other members would continue without this one, or if
	 * there is also data of this server
	 */
	void requireStandalone(boolean forced) throws FatalException {
		Path database = member().resolve(DATABASE);
		if (exists(member().resolve(COMPLETE))) {
			throw new FatalException("the directory has data of this server and of an etcd", "error",
					"move either 'snap' and 'wal', or all other files of " + member() + " to another directory");
		}
		int voters = KvDataDirectory.countEtcdVoters(database);
		if (voters > 1 && !forced) {
			throw new FatalException("the data belongs to a member of an etcd cluster", "error",
					"it lists " + voters + " members, and the others would continue without this one. Stop them, start "
							+ "this one with --force-new-cluster, and add the others with empty data directories");
		}
	}

	/**
	 * Whether {@code etcdutl snapshot restore} has prepared the directory for one of
	 * several members.
	 */
	boolean belongsToRestoredCluster() {
		return KvDataDirectory.belongsToRestoredCluster(member().resolve(DATABASE))
				&& !exists(member().resolve(COMPLETE));
	}

	/** The data of this server, which tells how it has run so far. */
	KvDataDirectory data() {
		return new KvDataDirectory(member(), this.log);
	}

	/**
	 * Checks that etcd is stopped. A running etcd holds a lock on its log, and would
	 * continue to write to the moved files.
	 */
	private void requireStopped() throws IOException, FatalException {
		for (Path file : logOfEtcd((this.log != null) ? this.log : member().resolve(LOG))) {
			try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE); FileLock lock = open.tryLock()) {
				if (lock == null) {
					throw new FatalException("an etcd is running on the data directory", FIELD,
							this.directory.toString());
				}
			}
		}
	}

	private static List<Path> logOfEtcd(Path directory) throws IOException {
		if (!FileChecks.isDirectory(directory)) {
			return List.of();
		}
		try (Stream<Path> files = Files.list(directory)) {
			return files.filter((file) -> file.toString().matches(".*([0-9]\\.tmp|\\.wal|\\.wal\\.broken)")).toList();
		}
	}

	private List<String> names() throws FatalException {
		try (Stream<Path> files = FileChecks.exists(this.directory) ? Files.list(this.directory) : Stream.empty()) {
			return files.map((file) -> String.valueOf(file.getFileName())).sorted().toList();
		}
		catch (IOException ex) {
			throw new FatalException("failed to list data directory", "error",
					GoFiles.cannotOpen(this.directory.toString(), ex));
		}
	}

	/** Fails if the path cannot be read, since unreadable data is not absent. */
	private static boolean exists(Path path) {
		try {
			return FileChecks.exists(path);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(GoFiles.cannotOpen(path.toString(), ex), ex);
		}
	}

}
