package dev.kvserver.raft.internal.peer;

import java.nio.file.Path;

import dev.kvserver.api.Clock;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a member of a cluster.
 *
 * @param identity the ids of cluster and member
 * @param version the version of this member, as {@code major.minor.patch}
 * @param format the build of this member and the active format level
 * @param peers the options of the cluster
 * @param tls the TLS options of the peer port, also used for connections to other
 * members; {@code null} for no TLS
 * @param directory the directory for log and votes; absent or empty at the first start.
 * If {@link StateMachine#appliedIndex()} is above 0 then, the data is from a single
 * server or a restore, and the new cluster of {@link StateMachine#members()} starts with
 * it
 * @param snapshots the directory for snapshots, on the file system of the store; absent
 * or empty at the first start
 * @param progress the state that the member has acknowledged; not opened yet
 * @param disk reports the free space; also used for the server's NOSPACE alarm
 * @param limits the limits for proposals
 * @param memoryBytes the memory for all entries that the consensus keeps
 * @param clock the source of time
 */
public record ClusterMember(MemberIdentity identity, String version, FormatLevel format, PeerOptions peers,
		@Nullable TlsOptions tls, Path directory, Path snapshots, ProgressFiles progress, Disk disk, LogLimits limits,
		long memoryBytes, Clock clock) {

	/** Returns the part of the memory for entries that are not stored or not applied. */
	public long unappliedBytes() {
		return this.memoryBytes / 2;
	}

	/** Returns the part of the memory for the cache of the log. */
	public long cachedBytes() {
		return this.memoryBytes / 8;
	}

	/**
	 * Returns the remaining memory, for in-flight entries to all other members combined.
	 */
	public long sentBytes() {
		return this.memoryBytes - unappliedBytes() - cachedBytes();
	}
}
