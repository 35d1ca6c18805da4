package dev.kvserver.server;

import java.nio.file.Path;

import dev.kvserver.server.internal.engine.startup.DirectoryOpener;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Tells what kind of server has used a data directory, before a server opens it. All
 * methods block on the disk, and change nothing.
 *
 * @param dataDirectory the directory, which may not exist
 * @param walDirectory the directory of the log, {@code null} if it is in the data
 * directory
 */
public record KvDataDirectory(Path dataDirectory, @Nullable Path walDirectory) {

	/**
	 * Whether the directory belongs to a single server.
	 * @return {@code false} if it is new, or was used by a member of a cluster
	 */
	public boolean isOfSingleServer() {
		return DataDirectory.isUsed(this.dataDirectory) && !isOfMember();
	}

	/**
	 * Whether the directory belongs to a member of a cluster that has formed.
	 * @return {@code true} if the initial members are not needed any more
	 */
	public boolean isOfCluster() {
		return isOfMember() && !isWaiting();
	}

	/**
	 * Whether the directory belongs to a member that still waits for the other initial
	 * members.
	 * @return {@code true} if the initial members are still needed and can be changed
	 */
	public boolean isWaiting() {
		return DirectoryOpener.isWaiting(this.dataDirectory, this.walDirectory);
	}

	private boolean isOfMember() {
		return DirectoryOpener.isOfMember(this.dataDirectory, this.walDirectory);
	}

	/**
	 * Counts the voting members of the cluster to which an etcd belongs.
	 * @param database the file {@code member/snap/db} in the data directory of the etcd
	 * @return the number, at least 1; also 1 if the file cannot be read
	 */
	public static int votersOfEtcd(Path database) {
		return DatabaseImport.voters(database);
	}

	/**
	 * Whether {@code etcdutl snapshot restore} has prepared a directory for one of
	 * several members, and no etcd has served clients with it. A member that restores its
	 * database takes its ids and the other members from there.
	 * @param database the file {@code member/snap/db} in the directory
	 * @return {@code false} also if the file cannot be read
	 */
	public static boolean isOfRestoredCluster(Path database) {
		return DatabaseImport.isOfRestoredCluster(database);
	}

}
