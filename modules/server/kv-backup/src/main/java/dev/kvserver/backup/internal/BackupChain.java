package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

import com.google.common.base.Joiner;
import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.backup.BackupException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.access.KvSnapshotFiles;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StateHash;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * A snapshot and the segments after it, in local files: everything needed to restore one
 * state. Used by one thread; all methods block.
 */
final class BackupChain {

	private static final Logger logger = LoggerFactory.getLogger(BackupChain.class);

	/** The tolerated clock skew between two members. */
	private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofSeconds(1);

	private final Repository repository;

	private final Timeline timeline;

	private final Workspace workspace;

	private final BackupProgress progress;

	private final BackupObject snapshot;

	private final Path snapshotFile;

	private final List<Repository.Packed> segments = new ArrayList<>();

	/** The newest state that was downloaded and is not after the target. */
	private TimedPosition reached;

	/**
	 * The first state after {@link #reached}, which shows that nothing before the target
	 * is missing.
	 */
	private @Nullable TimedPosition next;

	private long contentBytes;

	/** The highest format level in the manifest and the segments. */
	private int formatLevel;

	private BackupChain(Repository repository, Timeline timeline, BackupObject snapshot, Workspace workspace,
			BackupProgress progress) {
		this.repository = repository;
		this.timeline = timeline;
		this.workspace = workspace;
		this.progress = progress;
		this.snapshot = snapshot;
		this.snapshotFile = workspace.newFile();
		this.reached = snapshot.end();
		Manifest manifest = timeline.manifest();
		this.formatLevel = (manifest != null) ? manifest.writer().format().level() : Build.FIRST_LEVEL;
	}

	/**
	 * Downloads a state. If the newest snapshot for that state is damaged, falls back to
	 * an older snapshot and more segments, which yield the same state.
	 */
	static BackupChain download(Repository repository, Timeline timeline, RestorePoint point, Workspace workspace,
			BackupProgress progress) throws IOException {
		if (timeline.manifest() == null) {
			repository.readSupported(timeline.name());
		}
		BackupException damage = null;
		List<BackupObject> snapshots = new ArrayList<>(timeline.snapshots());
		if (point.time() != null) {
			// Sort by time, since a snapshot that was taken while the clock was behind
			// precedes every target time.
			snapshots.sort(Comparator.comparing((each) -> each.end().time()));
		}
		for (BackupObject snapshot : Lists.reverse(snapshots)) {
			if (isAfter(snapshot.end(), point)) {
				continue;
			}
			BackupChain chain = new BackupChain(repository, timeline, snapshot, workspace, progress);
			try {
				chain.downloadSnapshot();
			}
			catch (BackupException ex) {
				damage = Repository.requireDamage(ex);
				logger.warn("{}. Trying an older snapshot", ex.getMessage());
				continue;
			}
			chain.downloadSegments(point);
			return chain;
		}
		List<TimelineSummary.Range> ranges = timeline.ranges();
		throw (damage != null)
				? BackupException.damaged(damage.getMessage() + ", and there is no other snapshot for " + point)
				: BackupException.invalid("The timeline %s does not have %s. It has %s".formatted(timeline.name(),
						point, ranges.isEmpty() ? "no snapshot" : Joiner.on("; ").join(ranges)));
	}

	/** Downloads a specific snapshot and all segments after it. */
	static BackupChain download(Repository repository, Timeline timeline, BackupObject snapshot, Workspace workspace)
			throws IOException {
		BackupChain chain = new BackupChain(repository, timeline, snapshot, workspace, BackupProgress.NONE);
		chain.downloadSnapshot();
		chain.downloadSegments(RestorePoint.LATEST);
		return chain;
	}

	private static boolean isAfter(TimedPosition timedPosition, RestorePoint point) {
		return (point.time() != null) ? timedPosition.time().isAfter(point.time())
				: point.revision() > 0 && timedPosition.position().revision() > point.revision();
	}

	private void downloadSnapshot() throws IOException {
		this.progress.update("Downloading the snapshot", 0, this.timeline.sizeBytes(this.snapshot));
		Repository.Packed packed = this.repository.download(this.snapshot, this.workspace, (bytes) -> this.progress
			.update("Downloading the snapshot", bytes, this.timeline.sizeBytes(this.snapshot)));
		try (InputStream in = this.repository.unpack(packed);
				OutputStream out = this.workspace.create(this.snapshotFile)) {
			byte[] buffer = new byte[128 << 10];
			for (int length = read(in, buffer); length > 0; length = read(in, buffer)) {
				out.write(buffer, 0, length);
				this.contentBytes += length;
				this.progress.update("Unpacking the snapshot", this.contentBytes, 0);
			}
		}
		finally {
			Files.delete(packed.file());
		}
	}

	private int read(InputStream in, byte[] buffer) {
		try {
			return in.readNBytes(buffer, 0, buffer.length);
		}
		catch (IOException ex) {
			throw unreadable(this.snapshot, ex);
		}
	}

	private static BackupException unreadable(BackupObject object, IOException cause) {
		return new BackupException(BackupException.Kind.DAMAGED,
				"%s cannot be unpacked: %s".formatted(object.name(), cause.getMessage()), cause);
	}

	private void downloadSegments(RestorePoint point) throws IOException {
		List<Segments.Sized> needed = new ArrayList<>();
		for (Segments.Sized each : this.repository.patience()
			.retry((attempt) -> this.timeline.segments().after(this.snapshot.index(), searchEnd(point)))) {
			needed.add(each);
			if (isCertainlyAfter(each.segment(), point)) {
				break;
			}
		}
		long totalBytes = needed.stream().mapToLong(Segments.Sized::sizeBytes).sum();
		long doneBytes = 0;
		String reason = "";
		try {
			for (Segments.Sized each : needed) {
				this.progress.update("Downloading the changes", doneBytes, totalBytes);
				add(this.repository.download(each.segment(), this.workspace, (bytes) -> {
				}), point);
				doneBytes += each.sizeBytes();
			}
		}
		catch (BackupException ex) {
			reason = String.valueOf(Repository.requireDamage(ex).getMessage());
		}
		if (point.time() != null) {
			requireKnownTimes(point);
		}
		else if (this.next != null) {
			this.reached = new TimedPosition(new StorePosition(this.next.position().index(), point.revision()),
					this.next.time());
		}
		requireComplete(point, reason);
	}

	/**
	 * Returns the index up to which segments are selected: that of the second snapshot
	 * after the target, so that an unused overlap at the end of the selection is far from
	 * the target.
	 */
	private long searchEnd(RestorePoint point) {
		return this.timeline.snapshots()
			.stream()
			.filter((each) -> each.index() >= this.snapshot.index() && isCertainlyAfter(each, point))
			.skip(1)
			.mapToLong(BackupObject::index)
			.findFirst()
			.orElse(Long.MAX_VALUE);
	}

	private static boolean isCertainlyAfter(BackupObject object, RestorePoint point) {
		return isAfter(object.end(), point) && (point.time() == null || !isFuture(object.end().time()));
	}

	private void add(Repository.Packed segment, RestorePoint point) {
		SegmentFormat.Header header = read(segment, (change) -> this.contentBytes += change.key().length
				+ (long) ((change.value() != null) ? change.value().length : 0));
		this.segments.add(segment);
		this.formatLevel = Math.max(this.formatLevel, header.format().level());
		for (TimedPosition timedPosition : header.positions()) {
			if (timedPosition.position().index() <= this.reached.position().index()) {
				continue;
			}
			if (!isAfter(timedPosition, point)) {
				this.reached = timedPosition;
				this.next = null;
			}
			else if (this.next == null) {
				this.next = timedPosition;
			}
		}
	}

	/**
	 * Rejects a target time unless the timestamps of the states just before and after it
	 * are in order with all other timestamps. A timestamp in the future is certainly
	 * wrong, so it casts no doubt on the others.
	 */
	private void requireKnownTimes(RestorePoint point) throws IOException {
		TimedPosition after = this.next;
		StorePosition position = this.reached.position();
		if (after != null && !after.exact() && after.position().revision() > position.revision()) {
			throw BackupException.invalid(("No backup has %s: the revisions after %d up to %d were archived late, "
					+ "so their times are not known. Use --revision")
				.formatted(point, position.revision(), after.position().revision()));
		}
		requireInOrder(new TimedPosition(new StorePosition(0, 0), Manifest.start(this.timeline.name())), point);
		for (Repository.Packed segment : this.segments) {
			read(segment, (change) -> {
			}).positions().forEach((each) -> requireInOrder(each, point));
		}
		this.repository.patience().retry((attempt) -> {
			this.timeline.segments().forEach((segment, bytes) -> requireInOrder(segment.end(), point));
			return true;
		});
	}

	private void requireInOrder(TimedPosition other, RestorePoint point) {
		TimedPosition after = this.next;
		StorePosition position = this.reached.position();
		if ((other.position().index() <= position.index())
				? isLater(other.time(), this.reached.time()) && !isFuture(other.time())
				: after != null && (isLater(after.time(), other.time()) || isFuture(after.time()))) {
			throw BackupException.invalid(("%s is ambiguous: the clock of a server has jumped, so the times "
					+ "around revision %d are not in order. Use --revision")
				.formatted(point.time(), position.revision()));
		}
	}

	private static boolean isLater(Instant time, Instant other) {
		return time.isAfter(other.plus(MAX_CLOCK_DIFFERENCE));
	}

	private static boolean isFuture(Instant time) {
		return isLater(time, Instant.now());
	}

	private SegmentFormat.Header read(Repository.Packed segment, Consumer<StoredChange> consumer) {
		try (InputStream in = this.repository.unpack(segment)) {
			return SegmentFormat.read(segment.object().name(), in, consumer);
		}
		catch (IOException ex) {
			throw unreadable(segment.object(), ex);
		}
	}

	private void requireComplete(RestorePoint point, String damage) {
		StorePosition end = requireNonNull(this.timeline.end()).position();
		StorePosition position = this.reached.position();
		if (this.next != null || position.revision() == point.revision() || this.reached.time().equals(point.time())) {
			return;
		}
		if (position.index() >= end.index() && point.revision() == 0) {
			requireArchived(point.time());
			return;
		}
		if (position.index() >= end.index()) {
			throw BackupException.invalid("The timeline %s does not have %s. It ends at revision %d (%s)"
				.formatted(this.timeline.name(), point, position.revision(), this.reached.time()));
		}
		String reason = damage.isEmpty() ? "The changes after revision %d are missing in the timeline %s"
			.formatted(position.revision(), this.timeline.name()) : damage;
		String later = this.timeline.snapshots()
			.stream()
			.filter((each) -> isAfter(each.end(), point))
			.findFirst()
			.map((each) -> ", and the nearest later snapshot has revision " + each.revision())
			.orElse("");
		throw BackupException.damaged("%s. The last state before that can be restored: revision %d (%s)%s"
			.formatted(reason, position.revision(), this.reached.time(), later));
	}

	/** Rejects a time after the last archived state: later changes may be missing. */
	private void requireArchived(@Nullable Instant time) {
		Manifest manifest = this.timeline.manifest();
		Instant complete = (manifest != null && !isFuture(manifest.head().complete()))
				? Comparators.max(manifest.head().complete(), this.reached.time()) : this.reached.time();
		if (time != null && time.isAfter(complete)) {
			throw BackupException.invalid(("No backup has the state at %s: the timeline %s is only known to be "
					+ "complete up to %s. To restore its last state, use --revision=%d")
				.formatted(time, this.timeline.name(), complete, this.reached.position().revision()));
		}
	}

	TimedPosition reached() {
		return this.reached;
	}

	/** Like {@link #write}, and then checks and hashes the file. */
	StateHash restore(StorePosition position, long newRevision, @Nullable EpochHistory history, Path target)
			throws IOException {
		write(position, newRevision, history, target);
		this.progress.update("Checking the result", 0, 0);
		try {
			return KvSnapshotFiles.hash(target);
		}
		catch (StorageException ex) {
			throw invalidState(ex);
		}
	}

	/**
	 * Writes a state as a snapshot file.
	 * @param position the state, between the snapshot's position and {@link #reached()}
	 * @param newRevision the revision of the file
	 */
	void write(StorePosition position, long newRevision, @Nullable EpochHistory history, Path target)
			throws IOException {
		StorePosition start = this.snapshot.end().position();
		long[] doneBytes = { 0 };
		try {
			KvSnapshotFiles.merge(this.snapshotFile, (consumer) -> {
				for (Repository.Packed segment : this.segments) {
					read(segment, (change) -> {
						if (!change.isAtOrBefore(start) && change.isAtOrBefore(position)) {
							consumer.accept(change);
						}
					});
				}
			}, newRevision, this.formatLevel, history, target, (bytes) -> {
				this.workspace.worked(bytes);
				doneBytes[0] += bytes;
				this.progress.update("Applying the changes", doneBytes[0],
						Math.max(doneBytes[0], 2 * this.contentBytes));
			});
			Files.delete(this.snapshotFile);
		}
		catch (StorageException | IllegalArgumentException ex) {
			throw invalidState(ex);
		}
	}

	private BackupException invalidState(RuntimeException cause) {
		return new BackupException(BackupException.Kind.DAMAGED, "%s and the changes after it give no valid state: %s"
			.formatted(this.snapshot.name(), cause.getMessage()), cause);
	}

}
