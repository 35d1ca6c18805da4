package dev.kvserver.server.internal.engine.startup;

import java.util.Set;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.internal.engine.membership.ConfiguredCluster;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.MemoryLog;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.CheckpointFile;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import dev.kvserver.server.internal.store.storage.HistoryFile;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.ProgressFiles;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;

import static java.util.Objects.requireNonNull;

/**
 * The opened data of a server, on disk or in memory.
 *
 * @param storage the database
 * @param log the write-ahead log; {@code null} for a member of a cluster, where the
 * consensus has the log
 * @param identity the ids of cluster and member
 * @param format the active format level
 * @param checkpoint the file for the index, {@code null} for data in memory
 * @param freeSpace the free space on the disk, {@code null} for data in memory
 * @param files the data directory, {@code null} for data in memory
 * @param progress what a member of a cluster has promised, {@code null} for a single
 * server
 * @param history the writes of a member with autopilot, otherwise {@code null}
 * @param startParameters how the data was opened
 */
public record OpenedData(Storage storage, @Nullable Log log, MemberIdentity identity, FormatLevel format,
		@Nullable CheckpointFile checkpoint, @Nullable FreeSpace freeSpace, @Nullable MemberData files,
		@Nullable ProgressFiles progress, @Nullable HistoryFile history, StartParameters startParameters) {

	private static final Logger logger = LoggerFactory.getLogger(OpenedData.class);

	/** Uses the existing data of a storage, which is closed by the caller. */
	static OpenedData inMemory(KvServerOptions options, StartParameters startParameters, MemoryStorage storage,
			Build build, Closer closer) {
		storage.resume();
		return new OpenedData(storage,
				closer.add(MemoryLog.after(AppliedIndex.read(storage), AppliedIndex.readTerm(storage))),
				ConfiguredCluster.identity(options.cluster()), new FormatLevel(storage, build), null, null, null, null,
				null, startParameters);
	}

	/**
	 * Loads the members of the cluster, and ignores the others if a new cluster is
	 * forced.
	 */
	public Membership members(KvServerOptions options) {
		PeerOptions peers = this.startParameters.peers(options.cluster());
		// A single server that becomes a member may have its own member only in its log.
		Membership members = (this.log != null)
				? Membership.load(this.storage, memberId(), ClusterOptions.DEFAULTS.peerUrls(), options.version())
				: Membership.loadOfCluster(this.storage, memberId(),
						ConfiguredCluster.members(options.cluster().withPeers(peers)), options.version());
		if (peers == null) {
			return members;
		}
		members.requireMember();
		members.requireOwnUrls(options.cluster().peerUrls());
		if (this.startParameters.force()) {
			force(members, requireNonNull(this.files));
		}
		else {
			requireNonNull(this.files).endForce();
			if (peers.autopilot() == null && !peers.existing() && peers.initialMembers().size() > 1
					&& members.members().size() == 1) {
				logger.warn("The data directory belongs to a cluster of one member, so this one continues alone, and "
						+ "'kv.cluster.members' (etcd: --initial-cluster) is ignored. To keep the data, run "
						+ "'etcdctl member add' for the others. For a new cluster, delete the data directory");
			}
		}
		return members;
	}

	/** Forces only once while the option is set, or members added since would be lost. */
	private static void force(Membership members, MemberData files) {
		Set<Long> others = members.others();
		Set<Long> before = files.forcedWithout();
		if (before == null) {
			files.beginForce(others);
		}
		else {
			others.removeIf((id) -> !before.contains(id) || members.member(id) == null);
			if (others.isEmpty()) {
				logger.warn("A new cluster was already forced. Remove the option, which is ignored from now on");
				return;
			}
		}
		members.abandon(others);
	}

	/**
	 * Returns the writes that a member with autopilot has applied, also before its start.
	 */
	public EpochHistory acknowledged() {
		return (this.history != null) ? this.history.history() : EpochHistory.BLANK;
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
