package dev.kvserver.server.internal.engine.startup;

import java.nio.file.Path;

import dev.kvserver.server.internal.engine.membership.ConfiguredCluster;
import dev.kvserver.server.internal.engine.membership.ForcedCluster;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.MemoryLog;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.CheckpointFile;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.ProgressFiles;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * The opened data of a server, on disk or in memory.
 *
 * @param storage the database
 * @param log the write-ahead log; {@code null} for a member of a cluster, where the
 * consensus has the log
 * @param identity the ids of cluster and member
 * @param checkpoint the file for the index, {@code null} for data in memory
 * @param freeSpace the free space on the disk, {@code null} for data in memory
 * @param consensusDirectory the directory for the log and votes of a member of a cluster,
 * {@code null} for data in memory
 * @param snapshotDirectory the directory for the snapshots of a member of a cluster,
 * {@code null} for data in memory
 * @param progress what a member of a cluster has promised, {@code null} for a single
 * server
 */
public record OpenedData(Storage storage, @Nullable Log log, MemberIdentity identity,
		@Nullable CheckpointFile checkpoint, @Nullable FreeSpace freeSpace, @Nullable Path consensusDirectory,
		@Nullable Path snapshotDirectory, @Nullable ProgressFiles progress) {

	private static final Logger logger = LoggerFactory.getLogger(OpenedData.class);

	/** Uses the existing data of a storage, which is closed by the caller. */
	static OpenedData inMemory(KvServerOptions options, MemoryStorage storage, Closer closer) {
		storage.resume();
		return new OpenedData(storage,
				closer.add(MemoryLog.after(AppliedIndex.read(storage), AppliedIndex.readTerm(storage))),
				ConfiguredCluster.identity(options.cluster()), null, null, null, null, null);
	}

	/**
	 * Loads the members of the cluster, and ignores the others if a new cluster is
	 * forced.
	 */
	public Membership members(KvServerOptions options) {
		PeerOptions peers = options.cluster().peers();
		// A single server that becomes a member may have its own member only in its log.
		Membership members = (this.log != null)
				? Membership.load(this.storage, memberId(), ClusterOptions.DEFAULTS.peerUrls(), options.version())
				: Membership.loadOfCluster(this.storage, memberId(), ConfiguredCluster.members(options.cluster()),
						options.version());
		if (peers == null) {
			return members;
		}
		members.requireMember();
		members.requireOwnUrls(options.cluster().peerUrls());
		ForcedCluster forced = new ForcedCluster(requireNonNull(this.snapshotDirectory).resolveSibling("forced"));
		if (peers.forceNewCluster()) {
			forced.force(members);
		}
		else {
			forced.forget();
			if (peers.autopilot() == null && !peers.existing() && peers.initialMembers().size() > 1
					&& members.members().size() == 1) {
				logger.warn("The data directory belongs to a cluster of one member, so this one continues alone, and "
						+ "'kv.cluster.members' (etcd: --initial-cluster) is ignored. To keep the data, run "
						+ "'etcdctl member add' for the others. For a new cluster, delete the data directory");
			}
		}
		return members;
	}

	boolean durable() {
		return this.checkpoint != null;
	}

	public long clusterId() {
		return this.identity.clusterId();
	}

	public long memberId() {
		return this.identity.memberId();
	}

}
