package dev.kvserver.server.internal.engine;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.MemberLogReader;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.shared.failure.MissingLibraryException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.OfflineFiles;
import dev.kvserver.server.internal.store.storage.RocksLibrary;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.UnsyncedDisk;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * Creates a snapshot from the files of a stopped server.
 * <p>
 * The obvious approach would be to start a copy of the files as a forced new cluster. But
 * a removed member would fail to start, and any other member would contact the members in
 * its log and let its leases expire. So this class only loads the state from a copy, and
 * applies the log to that state.
 */
public final class OfflineSnapshot {

	private OfflineSnapshot() {
	}

	/**
	 * Saves the snapshot, with a temporary copy of the files beside it. Blocks.
	 * @param source the files, with absolute paths
	 * @param target the file, which must not exist
	 * @return the snapshot's revision
	 * @throws StorageException if the files are in use, incomplete or damaged
	 */
	public static long save(OfflineFiles source, Path target) throws IOException {
		DataDirectory.requireSupport(new FileDisk(), source.directory(), Build.CURRENT);
		RocksLibrary.requireFor(DataFile.DATABASE.in(source.directory()));
		if (Files.exists(target)) {
			throw new FileAlreadyExistsException(target.toString(), null, "file exists");
		}
		Path copy = Files.createTempDirectory(requireNonNull(target.toAbsolutePath().getParent()).toRealPath(),
				"unfinished-snapshot");
		try {
			source.copyTo(copy);
			return saveCopy(copy, target);
		}
		catch (StorageException ex) {
			String problem = CorruptionErrors.problem(ex)
				.replace(DataFile.LOG.in(copy).toString(), source.logDirectory().toString())
				.replace(copy.toString(), source.directory().toString());
			throw new StorageException("No snapshot can be made of " + source.directory() + ": " + problem, ex);
		}
		finally {
			MoreFiles.deleteRecursively(copy, RecursiveDeleteOption.ALLOW_INSECURE);
		}
	}

	private static long saveCopy(Path copy, Path target) throws IOException {
		KvServerOptions options = KvServerOptions.builder().memoryBytes(MemoryPlan.SMALL_BYTES).build();
		EngineResources resources = new EngineResources(options, new EngineFailure(() -> {
		}));
		try {
			MemberData files = DataOpener.files(new UnsyncedDisk(new FileDisk()), DataLayout.of(copy, null));
			// The ids are placeholders, since an existing directory has its own.
			DataDirectory directory = resources.closer()
				.add(DataDirectory.open(files.disk(), copy, null, new MemberIdentity(0, 0), Build.CURRENT));
			Storage storage = resources.closer()
				.add(RocksStorage.open(directory.databaseDirectory(), RocksOptions.DEFAULTS));
			// The index of the copy is neither read from a file nor saved.
			OpenedData data = OpenedData.disposable(storage, directory.identity(), Build.CURRENT);
			StateLoader loader = new StateLoader(options, data, resources);
			MemberData.Kind kind = files.kind();
			ReplicatedState state;
			if (kind == MemberData.Kind.MEMBER || kind == MemberData.Kind.WAITING) {
				state = loader.load(Membership.loadForCluster(storage, data.memberId(), List.of(), options.version()));
				replayMember(files.layout(), data, state);
			}
			else {
				state = loader.load(OwnLog.members(options, data));
				replayOwn(files.disk(), directory.logDirectory(), data, state);
			}
			SnapshotMember member = new SnapshotMember(data.memberId(), options.name(), options.cluster().peerUrls(),
					List.of(), state.membership().version().now().toString(), Build.CURRENT);
			SnapshotSave.save(data.storage(), member, target, Thread.currentThread()::isInterrupted);
			return state.store().view().revision();
		}
		finally {
			resources.close();
		}
	}

	private static void replayMember(DataLayout layout, OpenedData data, ReplicatedState state) {
		ApplyLoop apply = new ApplyLoop(state, data.clusterId(), data.memberId());
		StoreView stored = state.store().view();
		MemberLogReader.find()
			.orElseThrow(MissingLibraryException::ofCluster)
			.replay(layout, data.identity(), stored.appliedIndex(), stored.appliedTerm(), apply::apply);
	}

	private static void replayOwn(Disk disk, Path directory, OpenedData data, ReplicatedState state) {
		ApplyLoop apply = new ApplyLoop(state, data.clusterId(), data.memberId());
		long stored = state.store().view().appliedIndex();
		try (Log log = SegmentLog.open(disk, directory, SegmentLog.SEGMENT_BYTES_DEFAULT, false, false, stored)) {
			log.replay(stored, apply::apply);
		}
	}

}
