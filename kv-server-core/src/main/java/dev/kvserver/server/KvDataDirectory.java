package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.OfflineSnapshot;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.OfflineFiles;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a data directory without starting a server: finds out what kind of server it
 * belongs to, and saves the data of a stopped server. All methods block on the disk, and
 * change nothing in the directory. If the data requires a different release of KV Server,
 * the exception names both that release and the running one.
 *
 * @param dataDirectory the directory, which need not exist
 * @param walDirectory the directory of the log, {@code null} if it is in the data
 * directory
 */
public record KvDataDirectory(Path dataDirectory, @Nullable Path walDirectory) {

	/**
	 * Whether the directory belongs to a single server.
	 * @return {@code false} if it is new, or was used by a member of a cluster
	 */
	public boolean belongsToSingleServer() {
		return kind() == MemberData.Kind.SINGLE;
	}

	/**
	 * Whether the directory belongs to a member of a cluster that has formed.
	 * @return {@code true} if the initial members are not needed any more
	 */
	public boolean belongsToCluster() {
		return kind() == MemberData.Kind.MEMBER;
	}

	/**
	 * Whether the directory belongs to a member that still waits for the other initial
	 * members.
	 * @return {@code true} if the initial members are still needed and can be changed
	 */
	public boolean isWaiting() {
		return kind() == MemberData.Kind.WAITING;
	}

	/**
	 * Returns the format level that a release must support in order to open the
	 * directory. Unlike the other methods, this method works even if the running release
	 * does not support that level.
	 * @return the level, which is at least 1; 0 if the directory is new, or its level
	 * cannot be read
	 */
	public int formatLevel() {
		return DataDirectory.level(new FileDisk(), this.dataDirectory);
	}

	private MemberData.Kind kind() {
		DataDirectory.requireSupport(new FileDisk(), this.dataDirectory, Build.CURRENT);
		return DataOpener.files(new FileDisk(), DataLayout.of(this.dataDirectory, this.walDirectory)).kind();
	}

	/**
	 * Lists the data that the autopilot has set aside here. The server may be running.
	 * @return the data, the oldest first
	 * @throws StorageException if a directory cannot be read
	 */
	public List<SetAside> listSetAside() {
		return files().listSetAside()
			.entrySet()
			.stream()
			.map((each) -> describe(each.getKey(), each.getValue()))
			.toList();
	}

	/**
	 * Saves the data of a stopped server, or data that was set aside, as a snapshot. The
	 * snapshot contains all writes in the log, including writes that no majority has
	 * confirmed. This method does not use the network. It makes a temporary copy of the
	 * data next to the target file, and needs disk space for that copy.
	 * @param target the file, which must not exist; it is not created if saving fails
	 * @return the snapshot, with its exact revision
	 * @throws IOException if the data cannot be copied, or the file cannot be written
	 * @throws StorageException if the data is in use, incomplete or damaged
	 * @throws java.util.concurrent.CancellationException if the thread is interrupted
	 */
	public KvSnapshot saveSnapshot(Path target) throws IOException {
		long revision = OfflineSnapshot.save(files(), target);
		return new FileRecords.KvSnapshot(target, Files.size(target), revision);
	}

	private OfflineFiles files() {
		return new OfflineFiles(this.dataDirectory.toAbsolutePath().normalize(), this.walDirectory);
	}

	/**
	 * Counts the voting members of the cluster to which an etcd server belongs.
	 * @param database the file {@code member/snap/db} in that server's data directory
	 * @return the number, at least 1; also 1 if the file cannot be read
	 */
	public static int countEtcdVoters(Path database) {
		return DatabaseImport.voters(database);
	}

	/**
	 * Whether a directory was freshly restored for a member of a multi-member cluster.
	 * This means that {@code etcdutl snapshot restore} has prepared the directory, and
	 * etcd has not yet served clients from it. A member that restores such a database
	 * adopts the ids and the member list that are stored there.
	 * @param database the file {@code member/snap/db} in the directory
	 * @return {@code false} if the directory was not prepared in this way, or if the file
	 * cannot be read
	 */
	public static boolean belongsToRestoredCluster(Path database) {
		return DatabaseImport.belongsToRestoredCluster(database);
	}

	private static SetAside describe(Instant time, OfflineFiles files) {
		MemberIdentity ids = Objects.requireNonNullElse(files.identity(), new MemberIdentity(0, 0));
		return new FileRecords.SetAside(String.valueOf(files.directory().getFileName()), time,
				new KvDataDirectory(files.directory(), files.walDirectory()), ids.clusterId(), ids.memberId(),
				files.sizeBytes());
	}

	/**
	 * The data of a member that was replaced.
	 */
	public interface SetAside {

		/** The name of its directory. */
		String name();

		/** When it was set aside. */
		Instant time();

		/** Where it is now. */
		KvDataDirectory data();

		/** The id of its cluster, 0 if that cannot be read. */
		long clusterId();

		/** The id of the member, 0 if that cannot be read. */
		long memberId();

		/** The size of its files, including the log. */
		long sizeBytes();

	}

}
