package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DirectorySync;
import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;

/**
 * Lists, verifies and restores backups. Needs no server, and never writes to the
 * location.
 * <p>
 * Thread-safe. All methods block. They fail with a {@link BackupException}, which says
 * what can be restored instead, and with a
 * {@link java.util.concurrent.CancellationException} if the thread is interrupted.
 * Temporary files need up to three times the size of the database.
 */
public final class Backups implements AutoCloseable {

	private final Repository repository;

	private final BackupProgress progress;

	/**
	 * Opens a location. Does not block.
	 * @param location where the backups are
	 * @param keys the keys of the objects that are read
	 * @param progress receives the progress of each verification and restore
	 */
	public Backups(BackupLocation location, BackupKeys keys, BackupProgress progress) {
		this.repository = new Repository(location, keys, new Patience(Clock.system(), "Trying again"));
		this.progress = progress;
	}

	/**
	 * Lists the timelines. Needs no key.
	 * @return the timelines, oldest first; empty if there are no backups
	 */
	public List<TimelineSummary> list() {
		return catalog().timelines().stream().map(Timeline::summary).toList();
	}

	/**
	 * Checks that no object of a timeline is missing or damaged, and restores its newest
	 * state into a temporary file.
	 * @param timeline its name, {@code null} for the newest one
	 * @return the state
	 */
	public RestoredState verify(@Nullable String timeline) {
		Timeline found = catalog().find(new RestorePoint(timeline, 0, null));
		return inWorkspace(null, (workspace) -> {
			List<String> faults = faults(found, workspace);
			if (!faults.isEmpty()) {
				throw BackupException.damaged(String.join(". ", faults) + ". " + describeNewest(found, workspace));
			}
			return restore(found, RestorePoint.LATEST, null, workspace.newFile(), workspace);
		});
	}

	private List<String> faults(Timeline timeline, Workspace workspace) {
		List<String> faults = new ArrayList<>();
		if (timeline.manifest() == null) {
			faults.add(Manifest.FOLDER + timeline.name() + " is missing or damaged");
		}
		if (!timeline.snapshots().isEmpty()) {
			StorePosition reached = timeline.snapshots().get(0).end().position();
			for (Segments.Run run : timeline.segments().runs()) {
				if (run.index() > reached.index()) {
					if (run.afterIndex() > reached.index()) {
						faults.add("The changes after revision %d are missing".formatted(reached.revision()));
					}
					reached = run.end().position();
				}
			}
			Manifest manifest = timeline.manifest();
			if (manifest != null && reached.index() < manifest.head().position().index()) {
				faults.add("The changes after revision %d are missing".formatted(reached.revision()));
			}
			faults.addAll(new ObjectCheck(this.repository, timeline, workspace, this.progress).findDamage());
		}
		return faults;
	}

	private String describeNewest(Timeline timeline, Workspace workspace) throws IOException {
		try {
			TimedPosition state = BackupChain
				.download(this.repository, timeline, RestorePoint.LATEST, workspace, this.progress)
				.reached();
			return "The newest state can still be restored: revision %d (%s)".formatted(state.position().revision(),
					state.time());
		}
		catch (BackupException ex) {
			return "The newest state cannot be restored: " + ex.getMessage();
		}
	}

	/**
	 * Writes a state as a snapshot file in etcd's format, without its history. Use
	 * {@code restore-from} to start a server from the file, or
	 * {@code etcdutl snapshot restore} for etcd.
	 * @param point the state
	 * @param target the file, which must not exist. It only appears when it is complete,
	 * and only its owner can read it. Temporary files are created in the same directory
	 * @param keepRevision {@code false} to continue above every revision that a client
	 * can have seen, which makes all watchers read again; {@code true} to keep the
	 * state's revision, which is only safe if no client has used the store
	 * @return the state
	 */
	public RestoredState restore(RestorePoint point, Path target, boolean keepRevision) {
		Path parent = target.toAbsolutePath().getParent();
		if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) || parent == null || !isDirectory(parent)) {
			throw BackupException.invalid(target + " cannot be created: expected a new file in an existing directory");
		}
		Catalog catalog = catalogFor(point);
		Timeline timeline = catalog.find(point);
		return inWorkspace(parent, (workspace) -> {
			Path file = workspace.newFile();
			RestoredState state = restore(timeline, point, keepRevision ? null : catalog, file, workspace);
			try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
				channel.force(true);
			}
			Files.move(file, target);
			DirectorySync.sync(parent);
			return state;
		});
	}

	/**
	 * Rolls back the keys with a prefix in a running store to an earlier state, and
	 * deletes the keys that did not exist in that state. Skips the keys that
	 * {@link dev.kvserver.server.internal.shared.backup.RestoreRule} leaves alone. Each
	 * key that differs is changed with an ordinary write, so watchers receive the
	 * changes. Writing only begins after the whole state has been read and checked. If it
	 * fails halfway, the call can be repeated.
	 * @param point the state
	 * @param prefix the prefix, not empty
	 * @param store the store
	 * @param options the options, empty for none
	 * @return what was done
	 * @throws dev.kvserver.api.KvException if the store fails a call
	 */
	public RestoredPrefix restore(RestorePoint point, ByteString prefix, KvStore store, Set<PrefixOption> options) {
		if (prefix.isEmpty()) {
			throw BackupException.invalid("The prefix is empty. To replace all data, restore the whole cluster");
		}
		Timeline timeline = catalogFor(point).find(point);
		PrefixRestore writer = new PrefixRestore(store, prefix, options, this.progress);
		writer.requireAccess();
		return inWorkspace(null, (workspace) -> {
			Path file = workspace.newFile();
			return writer.restore(file, restore(timeline, point, null, file, workspace));
		});
	}

	private Catalog catalog() {
		try {
			return new Catalog(this.repository);
		}
		catch (UnsupportedFormatException ex) {
			throw unsupported(ex);
		}
	}

	private Catalog catalogFor(RestorePoint point) {
		Catalog catalog = catalog();
		if (point.time() != null && point.time().isAfter(Instant.now())) {
			throw catalog.refusal(point.time() + " is in the future");
		}
		return catalog;
	}

	private static boolean isDirectory(Path path) {
		try {
			return FileChecks.isDirectory(path);
		}
		catch (IOException ex) {
			throw Workspace.unwritable(ex);
		}
	}

	/**
	 * Restores a state into a file. If the state replaces a catalog's timelines, its
	 * revision is bumped above their revisions.
	 */
	private RestoredState restore(Timeline timeline, RestorePoint point, @Nullable Catalog replaced, Path file,
			Workspace workspace) throws IOException {
		BackupChain chain = BackupChain.download(this.repository, timeline, point, workspace, this.progress);
		StorePosition position = chain.reached().position();
		long revision = (replaced != null) ? replaced.safeRevision(Instant.now()) : position.revision();
		return new RestoredState(timeline.name(), position.revision(), chain.reached().time(), revision,
				chain.restore(position, revision, (replaced != null) ? replaced.successor() : null, file));
	}

	private static <T> T inWorkspace(@Nullable Path parent, Work<T> work) {
		try (Workspace workspace = new Workspace(parent, 0)) {
			return work.run(workspace);
		}
		catch (UnsupportedFormatException ex) {
			throw unsupported(ex);
		}
		catch (IOException ex) {
			throw Workspace.unwritable(ex);
		}
	}

	private static BackupException unsupported(UnsupportedFormatException cause) {
		return new BackupException(BackupException.Kind.INVALID,
				String.valueOf(cause.getMessage()).replaceFirst("\\.$", ""), cause);
	}

	@Override
	public void close() {
		this.repository.close();
	}

	@FunctionalInterface
	private interface Work<T> {

		T run(Workspace workspace) throws IOException;

	}

}
