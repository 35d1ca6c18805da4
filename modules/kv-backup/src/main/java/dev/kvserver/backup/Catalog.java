package dev.kvserver.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.google.common.collect.Lists;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.StoreMoment;

import static java.util.Objects.requireNonNull;

/** All timelines at a location, and the choice among them. Immutable. */
final class Catalog {

	private static final Logger logger = LoggerFactory.getLogger(Catalog.class);

	/** More than a server could have written in the last seconds before its loss. */
	static final long BUMP_MIN = 1_000_000_000;

	/** A million a second, for a server that has run on without its backups. */
	private static final long BUMP_PER_MILLI = 1_000;

	private static final int DESCRIBED_MAX = 10;

	private final BackupLocation location;

	/** Oldest first. */
	private final List<Timeline> timelines;

	/** Reads the manifests and lists the objects. Blocks. */
	Catalog(Repository repository) {
		this.location = repository.location();
		this.timelines = Timeline.readAll(repository);
	}

	List<Timeline> timelines() {
		return this.timelines;
	}

	/**
	 * Returns a revision above all that a client can have seen. It grows with the time.
	 */
	long safeRevision(Instant now) {
		long highest = 0;
		for (Timeline timeline : this.timelines) {
			StoreMoment end = timeline.end();
			if (end != null) {
				long millis = Math.max(0, Duration.between(end.time(), now).toMillis());
				highest = Math.max(highest, end.position().revision() + BUMP_PER_MILLI * millis);
			}
		}
		return highest + BUMP_MIN;
	}

	/** Returns the timeline that a user means. */
	Timeline find(RestorePoint point) {
		if (point.timeline() != null) {
			return this.timelines.stream()
				.filter((each) -> each.name().equals(point.timeline()))
				.findFirst()
				.orElseThrow(() -> refusal("There is no timeline " + point.timeline()));
		}
		Timeline newest = newest(this.timelines);
		if (newest == null) {
			throw refusal("There is no backup at " + this.location);
		}
		if (this.timelines.stream().anyMatch((each) -> isUnrelated(each, newest))) {
			throw refusal(
					"Several clusters have backups at %s. Name the timeline with --timeline".formatted(this.location));
		}
		return Stream.concat(Stream.of(newest), Lists.reverse(this.timelines).stream())
			.filter((each) -> covers(each, point) && (each == newest || !isBlank(each)))
			.findFirst()
			.filter((found) -> !isInGapAfter(found, point))
			.orElseThrow(() -> refusal("No backup has " + point));
	}

	/**
	 * Whether a timeline is of another cluster, from which the newest does not descend.
	 */
	private boolean isUnrelated(Timeline timeline, Timeline newest) {
		Manifest manifest = timeline.manifest();
		Manifest other = newest.manifest();
		return manifest != null && other != null && manifest.writer().clusterId() != other.writer().clusterId()
				&& manifest.origin().history() != other.origin().history() && !manifest.isBlank()
				&& children(timeline).findAny().isEmpty();
	}

	/** Whether the store went on after the end of a timeline, but before a time. */
	private boolean isInGapAfter(Timeline timeline, RestorePoint point) {
		Manifest manifest = timeline.manifest();
		StoreMoment end = requireNonNull(timeline.end());
		return manifest != null && point.time() != null && point.time().isAfter(end.time())
				&& this.timelines.stream()
					.map(Timeline::manifest)
					.anyMatch((next) -> next != null && next.name().compareTo(manifest.name()) > 0
							&& next.writer().clusterId() == manifest.writer().clusterId()
							&& next.origin().revision() > end.position().revision()
							&& next.origin().revision() < end.position().revision() + BUMP_MIN);
	}

	private static boolean covers(Timeline timeline, RestorePoint point) {
		if (timeline.snapshots().isEmpty()) {
			return false;
		}
		BackupObject first = timeline.snapshots().get(0);
		if (point.time() != null) {
			return !first.end().time().isAfter(point.time());
		}
		return point.revision() == 0 || (first.revision() <= point.revision()
				&& point.revision() <= requireNonNull(timeline.end()).position().revision());
	}

	/**
	 * Returns the newest timeline of a server without data, {@code null} if there is no
	 * backup. Its id changes with its members and addresses, so the token is the second
	 * choice.
	 */
	@Nullable Timeline findFor(BackupOwner owner) {
		Manifest.Writer self = Manifest.Writer.of(owner, 0, Instant.EPOCH);
		List<Timeline> own = writtenBy((writer) -> writer.clusterId() == self.clusterId());
		if (own.stream().allMatch((each) -> each.manifest() == null)) {
			own = writtenBy((writer) -> writer.tokenHash().equals(self.tokenHash()));
		}
		own = own.stream().flatMap(this::withSuccessors).distinct().toList();
		Timeline newest = newest(own);
		if (newest == null && this.timelines.stream().anyMatch((each) -> !each.snapshots().isEmpty())) {
			throw refusal(("The backups at %s belong to a cluster with another 'kv.cluster.token' (etcd: "
					+ "--initial-cluster-token). Set that token, or give this cluster a location of its own")
				.formatted(this.location));
		}
		if (newest != null && newest.manifest() == null) {
			throw refusal("%s%s is missing or damaged, so it is not known whose backup this is. Restore it by hand"
				.formatted(Manifest.FOLDER, newest.name()));
		}
		for (Timeline timeline : own) {
			if (timeline.snapshots().isEmpty() && (newest == null || timeline.lastUse().isAfter(newest.lastUse()))) {
				skip(timeline, newest);
			}
		}
		return newest;
	}

	/** Accepts the loss of a timeline without a snapshot, unless it had other data. */
	private void skip(Timeline timeline, @Nullable Timeline chosen) {
		Manifest lost = timeline.manifest();
		Manifest older = (chosen != null) ? chosen.manifest() : null;
		if (lost == null || lost.isBlank()) {
			return;
		}
		String reason = "The timeline %s has ended at revision %d before its first snapshot".formatted(lost.name(),
				lost.head().position().revision());
		if (older != null && !lost.origin().restored() && lost.origin().history() != older.origin().history()) {
			throw refusal(reason + ", and does not continue an older one. Restore by hand");
		}
		logger.warn("{}, so its changes are lost", reason);
	}

	/** Follows a cluster through restores, in which it can get another id. */
	private Stream<Timeline> withSuccessors(Timeline timeline) {
		Manifest manifest = timeline.manifest();
		return Stream.concat(Stream.of(timeline),
				children(timeline)
					.filter((child) -> manifest == null || !manifest.competesWith(requireNonNull(child.manifest())))
					.flatMap(this::withSuccessors));
	}

	/** Includes those whose writer is not known. */
	private List<Timeline> writtenBy(Predicate<Manifest.Writer> filter) {
		return this.timelines.stream()
			.filter((each) -> each.manifest() == null || filter.test(each.manifest().writer()))
			.toList();
	}

	private @Nullable Timeline newest(List<Timeline> candidates) {
		List<Timeline> usable = candidates.stream()
			.filter((each) -> !each.snapshots().isEmpty() && !isReplaced(each))
			.toList();
		// A start without data must not hide the backups.
		Timeline newest = usable.stream()
			.max(Comparator.comparing((Timeline each) -> !isBlank(each)).thenComparing(Timeline::lastUse))
			.orElse(null);
		Manifest chosen = (newest != null) ? newest.manifest() : null;
		for (Timeline timeline : usable) {
			Manifest other = timeline.manifest();
			if (chosen != null && other != null && !other.isBlank() && other.isRivalOf(chosen)) {
				throw refusal(("Two clusters have written to %s, or one has started without its data: the timelines "
						+ "%s and %s do not continue each other. Restore one by hand, with --timeline")
					.formatted(this.location, other.name(), chosen.name()));
			}
		}
		return newest;
	}

	private static boolean isBlank(Timeline timeline) {
		return requireNonNull(timeline.end()).position().revision() <= 1;
	}

	private boolean isReplaced(Timeline timeline) {
		Manifest manifest = timeline.manifest();
		return children(timeline).anyMatch((child) -> !child.snapshots().isEmpty()
				&& (manifest == null || requireNonNull(child.manifest()).replaces(manifest)));
	}

	private Stream<Timeline> children(Timeline timeline) {
		return this.timelines.stream().filter((each) -> {
			Manifest manifest = each.manifest();
			return manifest != null && manifest.origin().parent().equals(timeline.name())
					&& each.name().compareTo(timeline.name()) > 0;
		});
	}

	/** Adds what can be restored to a reason. */
	BackupException refusal(String reason) {
		List<String> lines = new ArrayList<>();
		for (Timeline timeline : Lists.reverse(this.timelines)) {
			timeline.summary().ranges().forEach((range) -> lines.add(range + " in the timeline " + timeline.name()));
		}
		return BackupException.invalid(lines.isEmpty() ? reason
				: reason + ". The backups have "
						+ String.join("; ", lines.subList(0, Math.min(DESCRIBED_MAX, lines.size())))
						+ ((lines.size() > DESCRIBED_MAX) ? "; and older ones" : ""));
	}

}
