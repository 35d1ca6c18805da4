package dev.kvserver.backup.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * All timelines at a location, and the rules for choosing the timeline to restore.
 * Immutable.
 *
 * @param location the location
 * @param timelines the timelines, oldest first
 */
record Catalog(BackupLocation location, List<Timeline> timelines) {

	private static final Logger logger = LoggerFactory.getLogger(Catalog.class);

	private static final int MAX_DESCRIBED = 10;

	/**
	 * Reads the manifests and lists the objects. Blocks.
	 * @throws UnsupportedFormatException if the newest timeline has another format, so
	 * that no older one is restored in its place
	 */
	Catalog(Repository repository) {
		this(repository.location(), Timeline.readAll(repository));
		Timeline last = Iterables.getLast(this.timelines, null);
		if (last != null && last.manifest() == null) {
			repository.readSupported(last.name());
		}
	}

	/**
	 * Returns a revision that is higher than any revision a client can have seen. The
	 * result increases over time.
	 */
	long safeRevision(Instant now) {
		long highest = 0;
		for (Timeline timeline : this.timelines) {
			TimedPosition end = timeline.end();
			if (end != null) {
				long millis = Math.max(0, Duration.between(end.time(), now).toMillis());
				highest = Math.max(highest, end.position().revision() + EpochHistory.REVISIONS_PER_MILLI * millis);
			}
		}
		return Math.max(highest + EpochHistory.REVISION_MARGIN, EpochHistory.safeRevision(0, now));
	}

	/** Returns the timeline that a restore point refers to. */
	Timeline find(RestorePoint point) {
		if (point.timeline() != null) {
			return Optional.ofNullable(named(point.timeline()))
				.orElseThrow(() -> refusal("There is no timeline " + point.timeline()));
		}
		Timeline newest = newest();
		if (newest == null) {
			throw refusal("There is no backup at " + this.location);
		}
		// Search only the ancestors, since other timelines may belong to a competing
		// cluster that ran at the same time.
		for (Timeline each = newest; each != null; each = parent(each)) {
			if (covers(each, point) && (each.name().equals(newest.name()) || !isBlank(each))) {
				return each;
			}
		}
		throw refusal("No backup has " + point + " in the current timeline or those that it continues. "
				+ "Any other timeline needs --timeline");
	}

	private @Nullable Timeline parent(Timeline child) {
		Manifest manifest = child.manifest();
		return (manifest != null && manifest.origin().parent().compareTo(child.name()) < 0)
				? named(manifest.origin().parent()) : null;
	}

	private static boolean covers(Timeline timeline, RestorePoint point) {
		if (timeline.snapshots().isEmpty()) {
			return false;
		}
		if (point.time() != null) {
			return timeline.snapshots().stream().anyMatch((each) -> !each.end().time().isAfter(point.time()));
		}
		BackupObject first = timeline.snapshots().get(0);
		return point.revision() == 0 || (first.revision() <= point.revision()
				&& point.revision() <= requireNonNull(timeline.end()).position().revision());
	}

	/**
	 * Returns the history of restored data, which replaces all timelines at this
	 * location.
	 */
	EpochHistory successor() {
		List<EpochHistory> owners = owners().stream().map(TimelineHead::history).toList();
		EpochHistory next = owners.stream().reduce(EpochHistory.BLANK, EpochHistory::replacing);
		return (owners.size() == 1) ? next.unusedAfter(owners.get(0)) : next;
	}

	/**
	 * See {@link BackupDriver#heads()}. Lists all objects only if a manifest may have
	 * been lost.
	 */
	static List<TimelineHead> readHeads(Repository repository) {
		NavigableSet<String> names = repository.timelines();
		List<Manifest> manifests = names.stream().map(repository::read).filter(Objects::nonNull).toList();
		boolean complete = !names.isEmpty() && manifests.size() == names.size()
				&& repository.store()
					.folders()
					.stream()
					.noneMatch((each) -> each.matches(Manifest.NAME) && each.compareTo(names.last()) > 0);
		return complete ? Manifest.heads(manifests).stream().map(Manifest::asHead).toList()
				: new Catalog(repository.location(), Timeline.readAll(repository)).owners();
	}

	/** Returns the heads. For a timeline without a manifest, only the end is known. */
	private List<TimelineHead> owners() {
		Timeline last = Iterables.getLast(this.timelines, null);
		if (last == null || last.manifest() != null || last.end() == null) {
			return heads().stream().map(Manifest::asHead).toList();
		}
		TimedPosition end = requireNonNull(last.end());
		EpochHistory unknown = EpochHistory.BLANK.then(last.name().hashCode(), end.position().revision(), 0);
		EpochHistory history = heads().stream().map(Manifest::history).reduce(unknown, EpochHistory::replacing);
		List<TimelineHead> earlier = last.isUnused()
				? new Catalog(this.location, this.timelines.subList(0, this.timelines.size() - 1)).owners() : List.of();
		boolean unused = earlier.size() == 1;
		if (unused && earlier.get(0).damaged()) {
			return earlier;
		}
		return List.of(new TimelineHead(last.name(), unused ? history.unusedAfter(earlier.get(0).history()) : history,
				end.time(), 0, Duration.ZERO, !unused));
	}

	private List<Manifest> heads() {
		return Manifest.heads(this.timelines.stream().map(Timeline::manifest).filter(Objects::nonNull).toList());
	}

	/**
	 * Returns the newest timeline for a server without data, {@code null} if there is no
	 * backup.
	 * @param newOwner the server if it is going to own the location, otherwise
	 * {@code null}
	 */
	@Nullable Timeline findFor(@Nullable BackupOwner newOwner) {
		Timeline newest = newest();
		if (newest != null && newest.manifest() == null) {
			throw refusal("%s%s is missing or damaged, so it is not known whose backup this is. Restore it by hand"
				.formatted(Manifest.FOLDER, newest.name()));
		}
		Manifest head = head();
		if (head != null && newOwner != null && !head.isBlank() && !head.writer().isConfiguredAs(newOwner)) {
			throw refusal(("The backups at %s belong to the cluster %x, which has other peer URLs, another name or "
					+ "another " + "'kv.server.store.name' (etcd: --initial-cluster-token). To start with a copy, set "
					+ "'kv.backup.restore=read-only' (etcd: --backup-restore). To take its place, restore by hand")
				.formatted(this.location, head.writer().clusterId()));
		}
		Timeline found = (head != null) ? named(head.name()) : null;
		while (found != null && found.snapshots().isEmpty()) {
			found = skip(found.manifest());
		}
		return found;
	}

	/**
	 * Skips a timeline without a snapshot, and returns its parent. Fails if the older
	 * backups are unrelated to that timeline.
	 */
	private @Nullable Timeline skip(@Nullable Manifest lost) {
		if (lost == null || lost.isBlank()) {
			return null;
		}
		Timeline parent = named(lost.origin().parent());
		Manifest older = (parent != null) ? parent.manifest() : null;
		String reason = "The timeline %s has ended at revision %d before its first snapshot".formatted(lost.name(),
				lost.head().position().revision());
		if (this.timelines.stream().anyMatch((each) -> !each.snapshots().isEmpty())
				&& (older == null || !(lost.origin().restored() || lost.history().continues(older.history())))) {
			throw refusal(reason + ", and does not continue an older one. Restore by hand");
		}
		logger.error("{}, so its changes are lost", reason);
		return parent;
	}

	private @Nullable Timeline named(String name) {
		return this.timelines.stream().filter((each) -> each.name().equals(name)).findFirst().orElse(null);
	}

	/** Returns the manifest of the owner, {@code null} if there is none. */
	private @Nullable Manifest head() {
		List<Manifest> heads = heads();
		if (heads.size() > 1) {
			throw refusal(("Two clusters have written to %s, or one has started without its data: the timelines "
					+ "%s and %s do not continue each other. Restore one by hand, with --timeline")
				.formatted(this.location, heads.get(0).name(), heads.get(1).name()));
		}
		return Iterables.getLast(heads, null);
	}

	/** Prefers the owner's timeline, or a later timeline whose manifest is missing. */
	private @Nullable Timeline newest() {
		Manifest head = head();
		return this.timelines.stream()
			.filter((each) -> !each.snapshots().isEmpty())
			.max(Comparator
				.comparing((Timeline each) -> head != null && (head.equals(each.manifest()) || (each.manifest() == null
						&& each.name().compareTo(head.name()) > 0
						&& requireNonNull(each.end()).position().revision() >= head.head().position().revision())))
				.thenComparing(Timeline::name))
			.orElse(null);
	}

	private static boolean isBlank(Timeline timeline) {
		Manifest manifest = timeline.manifest();
		return (manifest != null && manifest.isBlank()) || requireNonNull(timeline.end()).position().revision() <= 1;
	}

	/** Creates an exception with the reason and the ranges that can be restored. */
	BackupException refusal(String reason) {
		List<String> lines = new ArrayList<>();
		for (Timeline timeline : Lists.reverse(this.timelines)) {
			if (lines.size() <= MAX_DESCRIBED) {
				timeline.ranges().forEach((range) -> lines.add(range + " in the timeline " + timeline.name()));
			}
		}
		return BackupException.invalid(lines.isEmpty() ? reason
				: reason + ". The backups have "
						+ String.join("; ", lines.subList(0, Math.min(MAX_DESCRIBED, lines.size())))
						+ ((lines.size() > MAX_DESCRIBED) ? "; and older ones" : ""));
	}

}
