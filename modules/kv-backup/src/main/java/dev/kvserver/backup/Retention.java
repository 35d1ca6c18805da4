package dev.kvserver.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * Deletes what no restore within the retention needs. That is everything before the last
 * snapshot that is older than the retention. After a day, one snapshot a day is enough,
 * since the segments lead to every moment between them.
 * <p>
 * The verified snapshot and the segments after it always stay. Of other timelines, only
 * those are deleted whose data the own one continues.
 *
 * @param repository the location
 * @param archiver the writer of the manifest
 * @param now the present time
 * @param limit the time at which the retention begins
 */
record Retention(Repository repository, Archiver archiver, Instant now, Instant limit) {

	private static final Logger logger = LoggerFactory.getLogger(Retention.class);

	private static final Duration DAY = Duration.ofDays(1);

	/** Blocks. A location that forbids deletion only gets a warning. */
	void apply(Manifest own) throws IOException {
		if (own.verified() == null) {
			return;
		}
		// The manifest comes first, so that it never names a deleted object.
		Manifest manifest = this.archiver.update(own.name(), (each) -> each.with(kept(each)));
		long first = manifest.snapshots().get(0).index();
		long newest = requireNonNull(manifest.newestSnapshot()).index();
		try {
			for (BackupObject object : Timeline.read(this.repository, manifest).objects()) {
				if (object.snapshot() ? object.index() <= newest && !manifest.snapshots().contains(object)
						: object.index() <= first) {
					this.repository.store().delete(object.name());
				}
			}
			deleteAncestors(manifest);
			this.repository.store().deleteUnfinished(this.now.minus(DAY));
		}
		catch (BackupException ex) {
			logger.warn("Old backups were not deleted: {}", ex.getMessage());
		}
	}

	private List<BackupObject> kept(Manifest manifest) {
		long verified = requireNonNull(manifest.verified()).snapshotIndex();
		// Segments before this index may be damaged, so they cannot replace snapshots.
		long repaired = requireNonNull(manifest.verified()).repairIndex();
		List<BackupObject> all = manifest.snapshots();
		List<BackupObject> kept = new ArrayList<>();
		for (int i = 0; i < all.size(); i++) {
			BackupObject snapshot = all.get(i);
			Instant time = snapshot.end().time();
			if (snapshot.index() <= verified && !time.isAfter(this.limit)) {
				kept.clear();
			}
			if (kept.isEmpty() || snapshot.index() == verified || snapshot.index() <= repaired || i == all.size() - 1
					|| time.isAfter(this.now.minus(DAY))
					|| !kept.get(kept.size() - 1).end().time().plus(DAY).isAfter(time)) {
				kept.add(snapshot);
			}
		}
		return kept;
	}

	/** Deletes the oldest first, so that an interruption leaves no orphaned timeline. */
	private void deleteAncestors(Manifest own) {
		Deque<Manifest> expired = new ArrayDeque<>();
		Manifest child = own;
		for (Manifest parent = parent(child); parent != null; parent = parent(child)) {
			// A parent is needed for the time up to the first snapshot of its child.
			Instant replaced = child.snapshots().isEmpty() ? child.start() : child.snapshots().get(0).end().time();
			if (!expired.isEmpty() || replaced.isBefore(this.limit)) {
				expired.addFirst(parent);
			}
			child = parent;
		}
		for (Manifest ancestor : expired) {
			// Segments are of no use without a snapshot, so they go last.
			Timeline.read(this.repository, ancestor)
				.objects()
				.stream()
				.sorted(Comparator.comparing((object) -> !object.snapshot()))
				.forEach((object) -> this.repository.store().delete(object.name()));
			this.repository.store().delete(Manifest.FOLDER + ancestor.name());
			logger.info("Deleted the timeline {}, which has ended before the retention", ancestor.name());
		}
	}

	/** Returns {@code null} also for a parent that another cluster may still use. */
	private @Nullable Manifest parent(Manifest child) {
		String name = child.origin().parent();
		Manifest parent = (!name.isEmpty() && name.compareTo(child.name()) < 0) ? this.repository.read(name) : null;
		return (parent != null && child.succeeds(parent)) ? parent : null;
	}

}
