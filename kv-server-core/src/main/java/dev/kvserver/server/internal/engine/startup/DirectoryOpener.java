package dev.kvserver.server.internal.engine.startup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.membership.ClusterBootstrap;
import dev.kvserver.server.internal.engine.membership.ConfiguredCluster;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.RestoredMembers;
import dev.kvserver.server.internal.replication.apply.TermStart;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.CheckpointFile;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.snapshot.RestoredCluster;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.DirectoryState;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.HistoryFile;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemberProgress;
import dev.kvserver.server.internal.store.storage.ProgressFiles;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.SavedDatabase;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.SyncPolicy;

import static java.util.Objects.requireNonNull;

/**
 * Opens a data directory, or creates it from a snapshot. Opened resources are added to
 * the closer.
 */
final class DirectoryOpener {

	private static final Logger logger = LoggerFactory.getLogger(DirectoryOpener.class);

	private static final int BATCH_BYTES = 1 << 20;

	private final KvServerOptions options;

	private final StartParameters startParameters;

	private final MemberData files;

	private final DirectoryState found;

	private final Disk disk;

	private final long segmentBytes;

	private final Build build;

	/** None for a single server. */
	private final @Nullable ConsensusProvider consensus;

	private final Closer closer;

	DirectoryOpener(KvServerOptions options, StartParameters startParameters, MemberData files, DiskOptions use,
			@Nullable ConsensusProvider consensus, Closer closer) {
		this.options = options;
		this.startParameters = startParameters;
		this.files = files;
		this.found = files.read();
		this.disk = use.disk();
		this.segmentBytes = use.segmentBytes();
		this.build = use.build();
		this.consensus = consensus;
		this.closer = closer;
	}

	OpenedData open() {
		Path path = requireNonNull(this.options.store().dataDirectory());
		return (this.startParameters.restore() != null) ? restore(this.startParameters.restore(), path)
				: openExisting(path);
	}

	private OpenedData openExisting(Path path) {
		MemberIdentity computed = identity();
		DataDirectory directory = this.closer
			.add(DataDirectory.open(this.disk, path, this.options.store().walDirectory(), computed, this.build));
		boolean ofMember = this.files.hasFilesOfMember();
		if (directory.isFresh() && ofMember) {
			throw lostMeta(path);
		}
		if (this.consensus != null) {
			if (isWaiting()) {
				directory.identify(computed);
			}
			installNewer(this.consensus.snapshot(directory.snapshotDirectory()), directory);
		}
		else if (ofMember) {
			throw new StorageException(
					"The data directory %s belongs to a member of a cluster. Start the server as a member, or force a "
						.formatted(path) + "new cluster that only consists of this member",
					null);
		}
		Storage storage = this.closer.add(openStorage(directory));
		if (directory.isFresh() && AppliedIndex.read(storage) > 0) {
			throw lostMeta(path);
		}
		return open(directory, storage, directory.isFresh());
	}

	private static StorageException lostMeta(Path path) {
		return CorruptionErrors
			.ofServer("The data directory %s has no file 'meta', although its store or its log was used before"
				.formatted(path));
	}

	/**
	 * Whether the directory is of a member that still waits for a new cluster. Its
	 * options can have changed since the last start, and its ids depend on them.
	 */
	private boolean isWaiting() {
		PeerOptions peers = this.startParameters.peers(this.options.cluster());
		return peers != null && !peers.existing() && this.found.kind() == DirectoryState.Kind.WAITING;
	}

	/** Returns the ids for a directory without a member, or with one that waits. */
	private MemberIdentity identity() {
		ClusterOptions cluster = this.options.cluster();
		PeerOptions peers = this.startParameters.peers(cluster);
		if (peers != null && (!this.disk.exists(this.files.layout().path(DataFile.META)) || isWaiting())) {
			return ClusterBootstrap.identify(this.options, peers);
		}
		if (peers != null && !this.startParameters.force() && !this.found.isOfMember()) {
			ClusterBootstrap.requireNoCluster(this.options, peers);
		}
		return ConfiguredCluster.identity(cluster);
	}

	/**
	 * Replaces the database by a newer snapshot. The saved index belongs to the old one.
	 */
	private void installNewer(ConsensusProvider.@Nullable Snapshot snapshot, DataDirectory directory) {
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

	/**
	 * Changes nothing unless the file is valid and the directory is empty.
	 */
	private OpenedData restore(RestoreOptions source, Path path) {
		Path wal = this.options.store().walDirectory();
		if (Files.isDirectory(path)) {
			DataDirectory.requireRestorable(this.disk, path, (wal != null && Files.isDirectory(wal)) ? wal : null);
		}
		try (DatabaseImport restored = DatabaseImport.open(source.from(), source.bumpRevision(), this.build)) {
			List<InternalRaftRequest> unsaved = restored.unsaved();
			if (!unsaved.isEmpty() && source.bumpRevision() > 0) {
				throw new RestoreException(
						"Cannot increase the revision: etcd's log has writes that are missing in its "
								+ "database. Start once without increasing it, or stop etcd with SIGTERM first",
						null);
			}
			RestoredCluster cluster = (this.consensus != null) ? cluster(restored, source) : null;
			DataDirectory directory = this.closer.add(DataDirectory.openToRestore(this.disk, path, wal,
					(cluster != null) ? cluster.identity() : ConfiguredCluster.identity(this.options.cluster()),
					this.build));
			Storage storage = this.closer.add(openStorage(directory));
			long origin = restored.into(storage, this.options.cluster().autopilot() != null);
			if (cluster != null) {
				RestoredMembers.store(storage, cluster, this.options.version());
				directory.progress(false).create(MemberProgress.ofRestored(origin));
			}
			if (!unsaved.isEmpty()) {
				writeLog(unsaved, directory, storage);
			}
			return open(directory, storage, unsaved.isEmpty());
		}
	}

	/**
	 * Returns the cluster that etcdutl has prepared, or else that of the options. The
	 * member that has fetched a backup begins alone, and the autopilot adds the others.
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
		MemberIdentity self = ConfiguredCluster.identity(configured);
		List<Member> members = ConfiguredCluster.members(configured)
			.stream()
			.filter((member) -> source.backup() == null || member.getID() == self.memberId())
			.toList();
		return (prepared != null) ? prepared : new RestoredCluster(self, members);
	}

	/**
	 * Writes requests that are not in the database to the new log, from where the start
	 * replays them.
	 */
	private void writeLog(List<InternalRaftRequest> requests, DataDirectory directory, Storage storage) {
		Membership self = Membership.load(storage, directory.identity().memberId(), ClusterOptions.DEFAULTS.peerUrls(),
				this.options.version());
		try (Log log = SegmentLog.open(this.disk, directory.logDirectory(), this.segmentBytes, true)) {
			log.append(TermStart.entries(log, self, this.options.name(), this.options.cluster().peerUrls(), 0));
			int from = 0;
			long bytes = 0;
			for (int i = 0; i < requests.size(); i++) {
				bytes += requests.get(i).getSerializedSize();
				if (bytes >= BATCH_BYTES || i == requests.size() - 1) {
					log.append(entries(requests.subList(from, i + 1), log));
					from = i + 1;
					bytes = 0;
				}
			}
		}
	}

	private static List<LogEntry> entries(List<InternalRaftRequest> requests, Log log) {
		List<LogEntry> entries = new ArrayList<>();
		for (InternalRaftRequest request : requests) {
			entries.add(new LogEntry(log.lastIndex() + 1 + entries.size(), log.term(), request, null));
		}
		return entries;
	}

	private Storage openStorage(DataDirectory directory) {
		RocksOptions rocksOptions = RocksOptions.DEFAULTS.withBlockCacheBytes(this.options.store().blockCacheBytes());
		return RocksStorage.open(directory.databaseDirectory(), rocksOptions);
	}

	/** A new directory has no log, unless the restore has written one. */
	private OpenedData open(DataDirectory directory, Storage storage, boolean withoutLog) {
		FormatLevel format = new FormatLevel(storage, this.build, directory::raiseLevel);
		Path ofCluster = this.files.layout().consensus();
		boolean alone = this.consensus == null || (!directory.isFresh() && !this.found.isOfMember());
		Log log = alone ? this.closer.add(SegmentLog.open(this.disk, directory.logDirectory(), this.segmentBytes,
				withoutLog, this.options.log().sync() instanceof SyncPolicy.Interval, AppliedIndex.read(storage)))
				: null;
		if (!alone) {
			// Marks the data as that of a member of a cluster.
			this.disk.createDirectories(ofCluster);
		}
		directory.complete();
		ProgressFiles progress = (this.consensus != null)
				? this.closer.add(directory.progress(this.consensus.snapshot(directory.snapshotDirectory()) != null))
				: null;
		return new OpenedData(storage, log, directory.identity(), format,
				new CheckpointFile(this.disk, directory.indexFile(), CheckpointFile.CHANGES_MIN_DEFAULT),
				directory.freeSpace(), this.files, progress, openHistory(), this.startParameters);
	}

	/** Only the autopilot needs the file, and an outdated one would mislead it. */
	private @Nullable HistoryFile openHistory() {
		Path path = this.files.layout().path(DataFile.HISTORY);
		if (this.options.cluster().autopilot() != null) {
			return this.closer.add(new HistoryFile(this.disk, path, this.options.clock()));
		}
		if (this.disk.exists(path)) {
			this.disk.delete(path);
		}
		return null;
	}

}
