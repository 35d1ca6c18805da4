package dev.kvserver.backup.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;

/**
 * A timeline as it was found at the location. Immutable.
 * <p>
 * Members can upload overlapping segments, and the manifest that arrives last need not be
 * the one that reaches furthest. The segments for a restore are therefore selected
 * backward, starting with the last segment. In this example, a former leader's segment
 * 10-14 is not used:
 *
 * <pre>
 *   0-10, 10-14, 10-17, 17-20   gives   0-10, 10-17, 17-20
 * </pre>
 *
 * @param name the name
 * @param manifest the manifest, {@code null} if it is missing or damaged
 * @param sizes the objects that exist, with their sizes in bytes
 * @param snapshots the snapshots that exist or should exist, oldest first
 * @param segments the segments in order; some can be missing between them
 */
record Timeline(String name, @Nullable Manifest manifest, Map<BackupObject, Long> sizes, List<BackupObject> snapshots,
		List<BackupObject> segments) {

	/** Lists the objects of a timeline whose manifest is known. Blocks. */
	static Timeline read(Repository repository, Manifest manifest) {
		return of(manifest.name(), manifest, parse(repository.store().list(manifest.name() + "/")));
	}

	/** Reads all timelines, oldest first. Blocks. */
	static List<Timeline> readAll(Repository repository) {
		// Read the manifests first. If a manifest were newer than the listing, its last
		// objects would appear to be missing.
		Map<String, Optional<Manifest>> manifests = new TreeMap<>();
		repository.timelines().forEach((name) -> manifests.put(name, Optional.ofNullable(repository.read(name))));
		Map<String, Map<BackupObject, Long>> objects = parse(repository.store().list(""));
		objects.keySet()
			.forEach((name) -> manifests.computeIfAbsent(name, (late) -> Optional.ofNullable(repository.read(late))));
		return manifests.entrySet()
			.stream()
			.map((each) -> of(each.getKey(), each.getValue().orElse(null), objects))
			.toList();
	}

	private static Timeline of(String name, @Nullable Manifest manifest, Map<String, Map<BackupObject, Long>> objects) {
		Map<BackupObject, Long> sizes = objects.getOrDefault(name, Map.of());
		List<BackupObject> snapshots = Stream
			.concat(sizes.keySet().stream().filter(BackupObject::snapshot),
					(manifest != null) ? manifest.snapshots().stream() : Stream.empty())
			.distinct()
			.sorted(BackupObject.BY_INDEX)
			.toList();
		List<BackupObject> segments = sizes.keySet()
			.stream()
			.filter((each) -> !each.snapshot())
			.sorted(BackupObject.BY_INDEX)
			.toList();
		return new Timeline(name, manifest, sizes, snapshots, line(segments));
	}

	private static Map<String, Map<BackupObject, Long>> parse(Map<String, Long> listing) {
		Map<String, Map<BackupObject, Long>> objects = new HashMap<>();
		listing.forEach((name, size) -> {
			BackupObject object = BackupObject.parse(name);
			if (object != null) {
				objects.computeIfAbsent(object.timeline(), (absent) -> new HashMap<>()).put(object, size);
			}
		});
		return objects;
	}

	private static List<BackupObject> line(List<BackupObject> all) {
		NavigableMap<Long, BackupObject> byEnd = new TreeMap<>();
		for (BackupObject segment : all) {
			if (segment.afterIndex() < segment.index()) {
				byEnd.put(segment.index(), segment);
			}
		}
		Deque<BackupObject> line = new ArrayDeque<>();
		for (var last = byEnd.lastEntry(); last != null; last = byEnd.floorEntry(last.getValue().afterIndex())) {
			line.addFirst(last.getValue());
		}
		return List.copyOf(line);
	}

	/** Returns the objects that exist, sorted by end index. */
	List<BackupObject> objects() {
		return this.sizes.keySet().stream().sorted(BackupObject.BY_INDEX).toList();
	}

	/** Returns 0 for an object that is missing. */
	long sizeBytes(BackupObject object) {
		return this.sizes.getOrDefault(object, 0L);
	}

	/**
	 * Returns the segments that follow a snapshot, up to the first one that is missing.
	 */
	List<BackupObject> segmentsAfter(BackupObject snapshot) {
		List<BackupObject> chain = new ArrayList<>();
		long reached = snapshot.index();
		for (BackupObject segment : this.segments) {
			if (segment.afterIndex() <= reached && segment.index() > reached) {
				chain.add(segment);
				reached = segment.index();
			}
		}
		return chain;
	}

	/**
	 * Returns the newest state that should be there, {@code null} if nothing is known.
	 */
	@Nullable TimedPosition end() {
		return Stream
			.concat(Stream.ofNullable(this.manifest).map((each) -> each.head().end()),
					Stream.concat(this.snapshots.stream(), this.segments.stream()).map(BackupObject::end))
			.max(Comparator.comparingLong((each) -> each.position().index()))
			.orElse(null);
	}

	/** Summarizes the timeline based on the names of its objects. */
	TimelineSummary summary() {
		List<TimelineSummary.Range> ranges = new ArrayList<>();
		long reached = -1;
		for (BackupObject snapshot : this.snapshots) {
			if (this.sizes.containsKey(snapshot) && snapshot.index() > reached) {
				List<BackupObject> chain = segmentsAfter(snapshot);
				BackupObject last = chain.isEmpty() ? snapshot : chain.get(chain.size() - 1);
				ranges.add(new TimelineSummary.Range(snapshot.revision(), snapshot.end().time(), last.revision(),
						last.end().time()));
				reached = last.index();
			}
		}
		Manifest.Verified verified = (this.manifest != null) ? this.manifest.verified() : null;
		List<BackupObject> objects = objects();
		int snapshotCount = (int) objects.stream().filter(BackupObject::snapshot).count();
		return new TimelineSummary(this.name, (this.manifest != null) ? this.manifest.writer().clusterId() : 0,
				(this.manifest != null) ? this.manifest.origin().parent() : "", ranges, snapshotCount,
				objects.size() - snapshotCount, this.sizes.values().stream().mapToLong(Long::longValue).sum(),
				objects.stream().map(BackupObject::keyId).distinct().toList(),
				(verified != null) ? verified.time() : null);
	}

}
