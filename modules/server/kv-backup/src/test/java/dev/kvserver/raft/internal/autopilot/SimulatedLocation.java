package dev.kvserver.raft.internal.autopilot;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.backup.internal.MemoryLocation;
import dev.kvserver.backup.internal.SteppedBackups;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * A backup location in memory, which the real classes of the backups read and write. The
 * objects have no data. Instead, it notes the state of the writer of each, from which the
 * {@link HistoryRules} know what is there without reading a manifest.
 */
final class SimulatedLocation {

	private static final String MANIFESTS = "timelines/";

	final boolean used;

	private final ClusterSimulation world;

	private final NavigableMap<String, byte[]> objects = new TreeMap<>();

	/** The state of the writer of each object that is intact. */
	private final NavigableMap<String, ModelEntry> states = new TreeMap<>();

	/** The names of the manifests, in the order in which they were written. */
	private final List<String> manifestWrites = new ArrayList<>();

	/** The snapshot files, by their names. */
	private final Map<Path, SnapshotFile> files = new HashMap<>();

	Access access = Access.FULL;

	SimulatedLocation(ClusterSimulation world, boolean used) {
		this.world = world;
		this.used = used;
	}

	boolean isReadable() {
		return this.used && this.access != Access.NONE;
	}

	/** Returns the options with which a replica reaches the location. */
	BackupOptions options(SimulatedReplica replica) {
		return options(new MemoryLocation(this.objects, this::check, (name) -> {
			if (name.startsWith(MANIFESTS)) {
				this.manifestWrites.add(name);
			}
			if (name.contains("/")) {
				this.states.put(name, requireNonNull(replica.log));
				this.world.rules.onUpload(replica);
			}
		}));
	}

	private static BackupOptions options(MemoryLocation connection) {
		return BackupOptions.builder(connection).restore(BackupOptions.Restore.IF_EMPTY).build();
	}

	private void check(boolean writing) {
		if (this.access == Access.NONE || (writing && this.access == Access.READ_ONLY)
				|| (writing && this.access == Access.UNRELIABLE && this.world.random.nextInt(3) == 0)) {
			throw MemoryLocation.outage();
		}
	}

	/** Returns the timelines whose manifests are intact, oldest first. */
	List<String> timelines() {
		return this.states.subMap(MANIFESTS, MANIFESTS + "~")
			.keySet()
			.stream()
			.map((name) -> name.substring(MANIFESTS.length()))
			.toList();
	}

	/** Returns what the manifest of a timeline proves to have been written. */
	ModelEntry proven(String timeline) {
		return requireNonNull(this.states.get(MANIFESTS + timeline));
	}

	/** Whether a timeline was still written after another one had begun. */
	boolean overlaps(String timeline, String other) {
		return this.manifestWrites.lastIndexOf(MANIFESTS + timeline) > this.manifestWrites.indexOf(MANIFESTS + other);
	}

	/** Returns the timelines that have a snapshot, with or without a manifest. */
	List<String> restorable() {
		return this.states.keySet()
			.stream()
			.filter((name) -> name.contains("/snapshots/"))
			.map((name) -> name.substring(0, name.indexOf('/')))
			.distinct()
			.toList();
	}

	/** Returns the writes that are in the objects of a timeline. */
	BigInteger stored(String timeline) {
		return this.states.subMap(timeline, timeline + "~")
			.values()
			.stream()
			.map(ModelEntry::writes)
			.reduce(BigInteger.ZERO, BigInteger::or);
	}

	/** Deletes or damages the manifest of a timeline. */
	void loseManifest(String timeline) {
		this.states.remove(MANIFESTS + timeline);
		this.objects.compute(MANIFESTS + timeline,
				(name, content) -> this.world.random.nextBoolean() ? null : new byte[] { 1 });
	}

	/** Does what {@link BackupDriver#fetch} does. */
	BackupDriver.@Nullable Fetched fetch(BackupOptions options, BackupOwner owner) {
		try {
			SteppedBackups.Choice choice = SteppedBackups.newest(options, owner);
			return (choice != null) ? new Download(save(choice), choice.timeline(), "state") : null;
		}
		catch (BackupException ex) {
			throw new RestoreException(String.valueOf(ex.getMessage()), ex);
		}
	}

	/** Does what the command does that restores a backup into a file. */
	Path restoreByHand(@Nullable String timeline) {
		return save(SteppedBackups.byHand(options(new MemoryLocation(this.objects, this::check, this.states::remove)),
				timeline, this.world.now()));
	}

	private Path save(SteppedBackups.Choice choice) {
		return save(new SnapshotFile(this.world.random.nextLong(), choice.history(), choice.revision(),
				requireNonNull(this.states.get(choice.lastObject())).writes()));
	}

	/** Does what {@code etcdctl snapshot save} does. */
	Path saveSnapshot(ModelEntry state) {
		return save(new SnapshotFile(this.world.random.nextLong(), null, state.position().revision(), state.writes()));
	}

	private Path save(SnapshotFile file) {
		Path path = Path.of("/snapshot-" + this.files.size());
		this.files.put(path, file);
		return path;
	}

	SnapshotFile file(Path path) {
		return requireNonNull(this.files.get(path));
	}

	/** What the servers can do with the location. */
	enum Access {

		FULL, UNRELIABLE, READ_ONLY, NONE

	}

	/**
	 * The content of a snapshot file.
	 *
	 * @param hash stands for its bytes
	 * @param history what it replaces if it was made from backups, otherwise {@code null}
	 * @param revision its revision
	 * @param writes a bit for each write that it has
	 */
	record SnapshotFile(long hash, @Nullable EpochHistory history, long revision, BigInteger writes) {

	}

	private record Download(Path file, String name, String state) implements BackupDriver.Fetched {

		@Override
		public void close() {
			// There is no file.
		}

	}

}
