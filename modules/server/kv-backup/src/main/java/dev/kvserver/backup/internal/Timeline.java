package dev.kvserver.backup.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;

/** A timeline as it was found at the location. Immutable. */
final class Timeline {

	private final String name;

	private final @Nullable Manifest manifest;

	private final Inventory found;

	private final List<BackupObject> snapshots;

	private final Segments segments;

	Timeline(Repository repository, String name, @Nullable Manifest manifest, Inventory found) {
		this.name = name;
		this.manifest = manifest;
		this.found = found;
		this.snapshots = Stream
			.concat(found.snapshots().keySet().stream(),
					(manifest != null) ? manifest.snapshots().stream() : Stream.empty())
			.distinct()
			.sorted(BackupObject.BY_INDEX)
			.toList();
		this.segments = new Segments(repository, name);
	}

	/** Returns a timeline as its manifest describes it, without a listing. */
	static Timeline of(Repository repository, Manifest manifest) {
		return new Timeline(repository, manifest.name(), manifest, new Inventory());
	}

	/** Reads all timelines, oldest first. Blocks. */
	static List<Timeline> readAll(Repository repository) {
		// Read the manifests first. If a manifest were newer than the listing, its last
		// objects would appear to be missing.
		Map<String, Optional<Manifest>> manifests = new TreeMap<>();
		repository.timelines().forEach((name) -> manifests.put(name, Optional.ofNullable(repository.read(name))));
		Map<String, Inventory> found = new HashMap<>();
		repository.forEachObject("", (object,
				bytes) -> found.computeIfAbsent(object.timeline(), (absent) -> new Inventory()).add(object, bytes));
		found.keySet()
			.forEach((name) -> manifests.computeIfAbsent(name, (late) -> Optional.ofNullable(repository.read(late))));
		return manifests.entrySet()
			.stream()
			.map((each) -> new Timeline(repository, each.getKey(), each.getValue().orElse(null),
					found.getOrDefault(each.getKey(), new Inventory())))
			.toList();
	}

	String name() {
		return this.name;
	}

	/** Returns {@code null} if the manifest is missing or damaged. */
	@Nullable Manifest manifest() {
		return this.manifest;
	}

	/** Returns the snapshots that exist or should exist, oldest first. */
	List<BackupObject> snapshots() {
		return this.snapshots;
	}

	Segments segments() {
		return this.segments;
	}

	/** Returns the size of all objects. */
	long sizeBytes() {
		return this.found.sizeBytes();
	}

	/** Returns 0 for a snapshot that is missing. */
	long sizeBytes(BackupObject snapshot) {
		return this.found.snapshots().getOrDefault(snapshot, 0L);
	}

	/**
	 * Returns the newest state that should be there, {@code null} if nothing is known.
	 */
	@Nullable TimedPosition end() {
		return Stream
			.concat(Stream.ofNullable(this.manifest).map((each) -> each.head().end()),
					Stream.concat(this.snapshots.stream(), Stream.ofNullable(this.found.lastSegment()))
						.map(BackupObject::end))
			.max(Comparator.comparingLong((each) -> each.position().index()))
			.orElse(null);
	}

	/** Whether the names of the objects prove that no client has written. */
	boolean isUnused() {
		TimedPosition end = end();
		return end != null && this.snapshots.stream()
			.anyMatch((each) -> each.isUnused() && each.index() == end.position().index());
	}

	/** Returns what can be restored, based on the names of the objects. Blocks. */
	List<TimelineSummary.Range> ranges() {
		List<Segments.Run> runs = (this.found.segmentCount() > 0) ? this.segments.runs() : List.of();
		List<TimelineSummary.Range> ranges = new ArrayList<>();
		long reached = -1;
		for (BackupObject snapshot : this.snapshots) {
			if (this.found.snapshots().containsKey(snapshot) && snapshot.index() > reached) {
				TimedPosition last = runs.stream()
					.filter((run) -> run.afterIndex() <= snapshot.index() && run.index() > snapshot.index())
					.map(Segments.Run::end)
					.findFirst()
					.orElse(snapshot.end());
				ranges.add(new TimelineSummary.Range(snapshot.revision(), snapshot.end().time(),
						last.position().revision(), last.time()));
				reached = last.position().index();
			}
		}
		return ranges;
	}

	/** Summarizes the timeline based on the names of its objects. Blocks. */
	TimelineSummary summary() {
		Manifest.Verified verified = (this.manifest != null) ? this.manifest.verified() : null;
		return new TimelineSummary(this.name, (this.manifest != null) ? this.manifest.writer().clusterId() : 0,
				(this.manifest != null) ? this.manifest.origin().parent() : "", ranges(), this.found.snapshots().size(),
				this.found.segmentCount(), sizeBytes(), this.found.keyIds(),
				(verified != null) ? verified.time() : null);
	}

}
