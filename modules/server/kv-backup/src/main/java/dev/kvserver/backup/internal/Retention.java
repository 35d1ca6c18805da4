package dev.kvserver.backup.internal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import com.google.common.collect.Comparators;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the backups that a {@link RetentionPlan} selects. Considers only this server's
 * timeline and the timelines whose data it continues.
 */
final class Retention {

	private static final Logger logger = LoggerFactory.getLogger(Retention.class);

	/** The location. */
	private final Repository repository;

	/** The writer of the manifest. */
	private final Archiver archiver;

	/** The retention, and the interval of snapshots. */
	private final BackupOptions options;

	/** The snapshot before which all segments are known to be deleted. */
	private @Nullable BackupObject pruned;

	Retention(Repository repository, Archiver archiver, BackupOptions options) {
		this.repository = repository;
		this.archiver = archiver;
		this.options = options;
	}

	/** Blocks. Only logs a warning if the location forbids deletion. */
	void apply(Manifest own, Instant now) throws IOException {
		List<Manifest> ancestors = new ArrayList<>();
		for (Manifest parent = parent(own); parent != null; parent = parent(parent)) {
			ancestors.add(0, parent);
		}
		Duration window = this.options.retention();
		RetentionPlan plan = RetentionPlan.of(ancestors, own, now, window,
				Comparators.max(window, this.options.snapshotInterval()).multipliedBy(2));
		// Update the manifest first, so that it never lists a deleted object.
		Manifest manifest = this.archiver.update(own.name(), (each) -> each
			.with(each.snapshots().stream().filter((snapshot) -> !plan.snapshots().contains(snapshot)).toList()));
		BackupObject first = manifest.snapshots().get(0);
		try {
			for (Manifest ended : plan.timelines()) {
				// Segments are of no use without a snapshot, so they are deleted last.
				delete(ended.name() + BackupObject.SNAPSHOTS, (object) -> true);
				delete(ended.name() + BackupObject.SEGMENTS, (object) -> true);
				this.repository.store().delete(Manifest.FOLDER + ended.name());
				logger.info("Deleted the timeline {}, which has ended before the retention", ended.name());
			}
			Predicate<BackupObject> obsolete = (object) -> RetentionPlan.isObsolete(object, manifest.snapshots());
			// Listing all segments takes long, so it waits until some of them have
			// expired.
			boolean expired = !first.equals(this.pruned);
			long count = delete(manifest.name() + BackupObject.SNAPSHOTS, obsolete)
					+ (expired ? delete(manifest.name() + BackupObject.SEGMENTS, obsolete) : 0);
			if (count > 0) {
				logger.info("Deleted {} old objects of the timeline {}, which can be restored from revision {} ({}) on",
						count, manifest.name(), first.revision(), first.end().time());
			}
			if (expired) {
				this.repository.store().deleteUnfinished(first.end().time().minus(RetentionPlan.DAY));
				this.pruned = first;
			}
		}
		catch (BackupException ex) {
			logger.warn("Old backups were not deleted: {}", ex.getMessage());
		}
	}

	private long delete(String folder, Predicate<BackupObject> filter) {
		long[] count = { 0 };
		this.repository.forEachObject(folder, (object, bytes) -> {
			if (filter.test(object)) {
				this.repository.store().delete(object.name());
				count[0]++;
			}
		});
		return count[0];
	}

	/**
	 * Returns {@code null} if there is no parent, or if another cluster may still use the
	 * parent.
	 */
	private @Nullable Manifest parent(Manifest child) {
		String name = child.origin().parent();
		Manifest parent = (!name.isEmpty() && name.compareTo(child.name()) < 0) ? this.repository.read(name) : null;
		return (parent != null && child.succeeds(parent)) ? parent : null;
	}

}
