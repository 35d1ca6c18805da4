package dev.kvserver.raft.internal.member;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.files.DirectoryState;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.raft.internal.snapshot.ReceivedSnapshot;
import dev.kvserver.raft.internal.snapshot.SavedState;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.engine.startup.DirectoryOpener;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.snapshot.RestoredCluster;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import static java.util.Objects.requireNonNull;

/** Opens the data directory of a member of a cluster, or creates it from a snapshot. */
final class MemberDirectoryOpener extends DirectoryOpener {

	private static final Logger logger = LimitedLogger.withoutLimits(MemberDirectoryOpener.class);

	private final PeerOptions peers;

	private final DirectoryState found;

	private final MemberStart decision;

	MemberDirectoryOpener(DirectoryOpener.Context context, PeerOptions peers, boolean force) {
		super(context);
		this.peers = peers;
		this.found = RaftProvider.directory(this.files).read();
		this.decision = MemberStart.of(this.found, this.disk.exists(this.files.layout().path(DataFile.META)),
				peers.existing(), force);
	}

	@Override
	protected MemberIdentity identity() {
		if (this.decision == MemberStart.NEW || this.decision == MemberStart.WAITING) {
			return ClusterBootstrap.identify(this.options, this.peers);
		}
		if (this.decision == MemberStart.GROW) {
			ClusterBootstrap.requireNoCluster(this.options, this.peers);
		}
		return super.identity();
	}

	@Override
	protected void prepare(DataDirectory directory, MemberIdentity computed) {
		if (this.decision == MemberStart.WAITING) {
			directory.identify(computed);
		}
		installNewer(ReceivedSnapshot.find(directory.snapshotDirectory()), directory);
	}

	/**
	 * Replaces the database with a newer snapshot. Deletes the saved index, which belongs
	 * to the old database.
	 */
	private void installNewer(@Nullable SavedState snapshot, DataDirectory directory) {
		if (snapshot == null) {
			return;
		}
		long applied;
		try (Storage present = openStorage(directory)) {
			applied = AppliedIndex.read(present);
		}
		if (applied >= snapshot.index()) {
			return;
		}
		logger.info("Importing the received state, which reaches to entry {}", snapshot.index());
		if (new ReceivedState(snapshot.files(), snapshot.index()).verifyOrDelete(this.disk)) {
			this.disk.delete(directory.indexFile());
			new SavedDatabase(this.disk, directory.databaseDirectory()).install(snapshot.files());
			logger.info("Imported the received state. Loading it");
		}
	}

	@Override
	protected MemberIdentity identity(DatabaseImport restored, RestoreOptions source) {
		return cluster(restored, source).identity();
	}

	@Override
	protected void importInto(DataDirectory directory, Storage storage, DatabaseImport restored,
			RestoreOptions source) {
		long origin = restored.into(storage,
				raisesRevision(source) || (this.peers.autopilot() != null && !restored.hasSafeRevision()));
		RestoredMembers.store(storage, cluster(restored, source), this.options.version());
		ProgressFiles.of(directory, this.files.layout(), false).create(MemberProgress.ofRestored(origin));
	}

	/**
	 * Returns the cluster that etcdutl has prepared, or otherwise the cluster that the
	 * options describe. The member that has fetched a backup begins alone, and the
	 * autopilot adds the others.
	 */
	private RestoredCluster cluster(DatabaseImport restored, RestoreOptions source) {
		if (!restored.unsaved().isEmpty()) {
			throw new RestoreException(
					"Cannot restore into a member of a cluster: etcd's log has writes that are missing in its "
							+ "database. Restore a snapshot of etcd, or restore into a single server and add the "
							+ "other members",
					null);
		}
		ClusterOptions configured = this.options.cluster();
		RestoredCluster prepared = restored.cluster();
		MemberIdentity self = MemberIdentity.of(configured);
		List<Member> members = MemberLists.initial(requireNonNull(configured.peers()), configured.token())
			.stream()
			.filter((member) -> source.backup() == null || member.getID() == self.memberId())
			.toList();
		return (prepared != null) ? prepared : new RestoredCluster(self, members);
	}

	/** Whether this is the directory of a single server that becomes a member. */
	boolean hasOwnLog(DataDirectory directory) {
		return !directory.isFresh() && !this.found.belongsToMember();
	}

}
