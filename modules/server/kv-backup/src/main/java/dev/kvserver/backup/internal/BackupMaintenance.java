package dev.kvserver.backup.internal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.google.common.collect.Comparators;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.StateHash;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * The leader's long-running tasks: snapshots, verification and retention. They run on a
 * separate thread, so that they do not delay the archiving of changes. Methods block.
 */
final class BackupMaintenance {

	private static final Logger logger = LoggerFactory.getLogger(BackupMaintenance.class);

	/**
	 * Segments trigger a snapshot once their total size reaches both this value and twice
	 * the size of the last snapshot.
	 */
	private static final long MIN_SEGMENT_BYTES = 512 << 20;

	/** How often a verification is recorded in the manifest while the store is idle. */
	private static final Duration IDLE_NOTE = Duration.ofDays(1);

	private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofMinutes(1);

	private final BackupOptions options;

	private final Repository repository;

	private final BackupSource source;

	private final Archiver archiver;

	private final Retention retention;

	/** The time of this member's last verification, which the manifest may not record. */
	private volatile Instant verified = Instant.MIN;

	private @Nullable StorePosition verifiedHead;

	/** Why the last verification has failed; empty if it has passed. */
	private volatile String damage = "";

	/** Whether the damage still affects the newest snapshot or its segments. */
	private boolean snapshotNeeded;

	/** Whether the newest snapshot was requested, or replaces an unusable one. */
	private boolean verificationNeeded;

	private boolean retentionDue = true;

	private volatile String clockProblem = "";

	BackupMaintenance(BackupOptions options, Repository repository, BackupSource source, Archiver archiver) {
		this.options = options;
		this.repository = repository;
		this.source = source;
		this.archiver = archiver;
		this.retention = new Retention(repository, archiver, options);
	}

	/**
	 * Returns the time of the last verification of a timeline. Any thread; does not
	 * block.
	 */
	@Nullable Instant lastVerified(Manifest manifest) {
		return (manifest.verified() != null) ? Comparators.max(manifest.verified().time(), this.verified) : null;
	}

	/**
	 * Runs the tasks that are due. Retention comes last, since the location may forbid
	 * deletions.
	 */
	void run() throws IOException {
		Manifest manifest = this.archiver.current();
		if (manifest == null) {
			return;
		}
		checkClock(manifest);
		BackupObject newest = manifest.newestSnapshot();
		boolean unusable = newest == null || this.snapshotNeeded
				|| !newest.keyId().equals(this.repository.keys().currentId());
		if (unusable || isSnapshotDue(manifest)) {
			this.verificationNeeded |= unusable;
			manifest = takeSnapshot(manifest.name());
		}
		Instant last = lastVerified(manifest);
		if (last == null || this.verificationNeeded || hasPassed(last, this.options.verifyInterval())) {
			manifest = verify(manifest.name());
		}
		if (this.retentionDue) {
			this.retentionDue = false;
			this.retention.apply(manifest, now());
		}
	}

	/** Takes a snapshot although none is due. The next run verifies it. */
	void snapshotNow(String timeline) throws IOException {
		takeSnapshot(timeline);
		this.verificationNeeded = true;
	}

	/**
	 * Returns why the last verification failed, or an empty string. Any thread; does not
	 * block.
	 */
	String damage() {
		return this.damage;
	}

	/**
	 * Describes a stored time in the future; empty if there is none. Any thread; does not
	 * block.
	 */
	String clockProblem() {
		return this.clockProblem;
	}

	private void checkClock(Manifest manifest) {
		Instant latest = manifest.snapshots()
			.stream()
			.map((snapshot) -> snapshot.end().time())
			.reduce(manifest.head().end().time(), Comparators::max);
		String found = !latest.isAfter(now().plus(MAX_CLOCK_DIFFERENCE)) ? ""
				: ("The backups at %s have the time %s, which is in the future. Check the clocks of all members. "
						+ "Backups continue, but a restore may need --revision instead of --time")
					.formatted(this.repository.location(), latest);
		if (!found.isEmpty() && this.clockProblem.isEmpty()) {
			logger.error(found);
		}
		this.clockProblem = found;
	}

	/**
	 * An idle store needs snapshots, too: the retention uses their timestamps to measure
	 * time.
	 */
	private boolean isSnapshotDue(Manifest manifest) {
		BackupObject newest = requireNonNull(manifest.newestSnapshot());
		boolean due = hasPassed(newest.end().time(), this.options.snapshotInterval());
		return manifest.head().bytesUntilSnapshot() <= 0 || (due && (manifest.head().position().index() > newest.index()
				|| hasPassed(newest.end().time(), this.options.retention())));
	}

	private Manifest takeSnapshot(String timeline) throws IOException {
		// Fail before creating the snapshot if the location is not writable.
		this.archiver.update(timeline, UnaryOperator.identity());
		int level = this.source.formatLevel();
		Repository.Packed snapshot = uploadSnapshot(timeline);
		long bytesUntilNext = Math.max(MIN_SEGMENT_BYTES, 2 * snapshot.sizeBytes());
		Manifest next = this.archiver.update(timeline,
				(manifest) -> manifest
					.with(Stream.concat(manifest.snapshots().stream(), Stream.of(snapshot.object())).toList())
					.with(new Manifest.Head(manifest.head().end(), manifest.head().complete(),
							(this.source.formatLevel() == level) ? bytesUntilNext : 0)));
		logger.info("Saved a snapshot of revision {} with {} bytes to {}, encryption key: {}",
				snapshot.object().revision(), snapshot.sizeBytes(), this.repository.location(),
				snapshot.object().keyId());
		this.snapshotNeeded = false;
		this.retentionDue = true;
		return next;
	}

	/**
	 * Uploads a snapshot without updating the manifest. A restore finds the snapshot even
	 * if no manifest lists it. Can be called from any thread.
	 */
	Repository.Packed uploadSnapshot(String timeline) throws IOException {
		try (Workspace workspace = Workspace.of(this.source.owner())) {
			Repository.Packed snapshot;
			try (BackupSource.State state = this.source.pin()) {
				TimedPosition timedPosition = BackupObject.inMillis(new TimedPosition(state.position(), now()));
				// Ask after the state is pinned, so that the answer covers all its
				// writes.
				long afterIndex = this.archiver.isUnused(timeline) ? 0 : state.position().index();
				snapshot = this.repository.pack(new BackupObject(timeline, true, afterIndex, timedPosition,
						this.repository.keys().currentId(), ""), workspace, state::writeSnapshot);
			}
			this.repository.upload(snapshot);
			return snapshot;
		}
	}

	/**
	 * Restores the newest snapshot and its segments, and compares them with the live
	 * data.
	 */
	private Manifest verify(String timeline) throws IOException {
		this.archiver.update(timeline, UnaryOperator.identity());
		Instant time = now().truncatedTo(ChronoUnit.MILLIS);
		StorePosition position;
		StateHash live;
		try (BackupSource.State state = this.source.pin()) {
			position = state.position();
			live = state.hash();
		}
		Manifest manifest = this.archiver.update(timeline, UnaryOperator.identity());
		BackupObject snapshot = requireNonNull(manifest.newestSnapshot());
		try {
			compare(manifest, snapshot, position, live);
		}
		catch (BackupException ex) {
			Repository.requireDamage(ex);
			this.damage = "The verification has failed, so a new snapshot follows. " + ex.getMessage();
			this.snapshotNeeded = true;
			throw BackupException.damaged(this.damage);
		}
		logger.info("Verified the backup of revision {}: {}", position.revision(), live);
		Manifest.Verified last = manifest.verified();
		long lastRepairIndex = (last != null) ? last.repairIndex() : 0;
		long repairIndex = this.damage.isEmpty() ? lastRepairIndex : snapshot.index();
		boolean idle = this.damage.isEmpty() && manifest.head().position().equals(this.verifiedHead);
		Manifest next = this.archiver.update(timeline, (each) -> (idle && isRecorded(each, snapshot)) ? each
				: each.with(new Manifest.Verified(time, snapshot.index(), repairIndex)));
		this.damage = "";
		this.verificationNeeded = false;
		this.verified = time;
		this.verifiedHead = manifest.head().position();
		this.retentionDue = true;
		return next;
	}

	private boolean isRecorded(Manifest manifest, BackupObject snapshot) {
		Manifest.Verified noted = manifest.verified();
		return noted != null && noted.snapshotIndex() == snapshot.index() && !hasPassed(noted.time(), IDLE_NOTE)
				&& !noted.time().isAfter(now());
	}

	private void compare(Manifest manifest, BackupObject snapshot, StorePosition position, StateHash live)
			throws IOException {
		try (Workspace workspace = Workspace.of(this.source.owner())) {
			StateHash restored = BackupChain
				.download(this.repository, Timeline.of(this.repository, manifest), snapshot, workspace)
				.restore(position, position.revision(), null, workspace.newFile());
			if (!restored.equals(live)) {
				throw BackupException.damaged("At revision %d, the backup has %s, but this member has %s"
					.formatted(position.revision(), restored, live));
			}
		}
	}

	/**
	 * Also counts the distance to a time in the future. Otherwise, a wrong clock would
	 * stop the tasks.
	 */
	private boolean hasPassed(Instant since, Duration duration) {
		return Duration.between(since, now()).abs().compareTo(duration) >= 0;
	}

	private Instant now() {
		return this.source.owner().clock().now();
	}

}
