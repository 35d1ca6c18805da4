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

import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.StoreMoment;

import static java.util.Objects.requireNonNull;

/** All timelines at a location, and the choice among them. Immutable. */
final class Catalog {

	/** More than a server could have written in the last seconds before its loss. */
	private static final long BUMP_MIN = 1_000_000_000;

	/** A million a second, for a server that has run on without its backups. */
	private static final long BUMP_PER_MILLI = 1_000;

	/** A timeline without changes for so much longer than another one was given up. */
	static final Duration ABANDONED = Duration.ofDays(1);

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
			.filter((each) -> covers(each, point))
			.findFirst()
			.orElseThrow(() -> refusal("No backup has " + point));
	}

	/**
	 * Whether a timeline is of another cluster, from which the newest does not descend.
	 */
	private boolean isUnrelated(Timeline timeline, Timeline newest) {
		Manifest manifest = timeline.manifest();
		Manifest other = newest.manifest();
		return manifest != null && other != null && manifest.writer().clusterId() != other.writer().clusterId()
				&& manifest.origin().history() != other.origin().history() && !hasSuccessor(timeline, this.timelines);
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
		Manifest.Writer self = Manifest.Writer.of(owner, 0);
		List<Timeline> own = writtenBy((writer) -> writer.clusterId() == self.clusterId());
		if (own.stream().allMatch((each) -> each.manifest() == null)) {
			own = writtenBy((writer) -> writer.tokenHash().equals(self.tokenHash()));
		}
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
		return newest;
	}

	/** Includes those whose writer is not known. */
	private List<Timeline> writtenBy(Predicate<Manifest.Writer> filter) {
		return this.timelines.stream()
			.filter((each) -> each.manifest() == null || filter.test(each.manifest().writer()))
			.toList();
	}

	private @Nullable Timeline newest(List<Timeline> candidates) {
		List<Timeline> usable = candidates.stream()
			.filter((each) -> !each.snapshots().isEmpty() && !hasSuccessor(each, candidates))
			.toList();
		Timeline newest = usable.stream().max(Comparator.comparing(Timeline::lastChange)).orElse(null);
		Manifest chosen = (newest != null) ? newest.manifest() : null;
		for (Timeline timeline : usable) {
			Manifest other = timeline.manifest();
			if (chosen != null && other != null && other.competesWith(chosen)
					&& other.lastChange().plus(ABANDONED).isAfter(chosen.lastChange())) {
				throw refusal(("Two clusters have written to %s at the same time, to the timelines %s and %s. "
						+ "Restore one of them by hand, with --timeline")
					.formatted(this.location, other.name(), chosen.name()));
			}
		}
		return newest;
	}

	/** Whether a complete timeline has begun with a restore of this one. */
	private static boolean hasSuccessor(Timeline timeline, List<Timeline> candidates) {
		return candidates.stream().anyMatch((each) -> {
			Manifest manifest = each.manifest();
			return manifest != null && manifest.origin().restored() && !each.snapshots().isEmpty()
					&& manifest.origin().parent().equals(timeline.name());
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
