package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import dev.kvserver.backup.BackupException;

/** Downloads each object of a timeline to compare its checksum. Used once; blocks. */
final class ObjectCheck {

	private static final int MAX_DESCRIBED = 1_000;

	private final Repository repository;

	private final Timeline timeline;

	private final Workspace workspace;

	private final BackupProgress progress;

	/** What is wrong with the newest damaged objects. */
	private final NavigableMap<BackupObject, String> damage = new TreeMap<>(BackupObject.BY_INDEX);

	private long omitted;

	private long doneBytes;

	ObjectCheck(Repository repository, Timeline timeline, Workspace workspace, BackupProgress progress) {
		this.repository = repository;
		this.timeline = timeline;
		this.workspace = workspace;
		this.progress = progress;
	}

	/** Describes the damaged objects of a timeline that has a snapshot. */
	List<String> findDamage() {
		List<BackupObject> snapshots = this.timeline.snapshots();
		snapshots.forEach((snapshot) -> check(snapshot, this.timeline.sizeBytes(snapshot)));
		this.timeline.segments().forEach((segment, bytes) -> {
			if (segment.index() > snapshots.get(0).index()) {
				check(segment, bytes);
			}
		});
		List<String> faults = new ArrayList<>(this.damage.values());
		if (this.omitted > 0) {
			faults.add(this.omitted + " older objects are damaged, too");
		}
		return faults;
	}

	private void check(BackupObject object, long sizeBytes) {
		try {
			Files.delete(this.repository.download(object, this.workspace, this::report).file());
		}
		catch (BackupException ex) {
			this.damage.put(object, String.valueOf(Repository.requireDamage(ex).getMessage()));
			if (this.damage.size() > MAX_DESCRIBED) {
				this.damage.pollFirstEntry();
				this.omitted++;
			}
		}
		catch (IOException ex) {
			throw Workspace.unwritable(ex);
		}
		this.doneBytes += sizeBytes;
	}

	private void report(long bytes) {
		long total = this.timeline.sizeBytes();
		// Segments can have been added since the total was taken.
		this.progress.update("Checking all objects", Math.min(total, this.doneBytes + bytes), total);
	}

}
