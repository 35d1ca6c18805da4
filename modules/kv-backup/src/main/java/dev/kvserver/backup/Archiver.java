package dev.kvserver.backup;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import com.google.common.collect.Comparators;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.server.backup.BackupSource;
import dev.kvserver.server.backup.StoreMoment;
import dev.kvserver.server.backup.StorePosition;
import dev.kvserver.server.failure.MembershipException;

import static java.util.Objects.requireNonNull;

/**
 * Keeps the timeline of a member current. All members run the same rounds: they read the
 * manifest, and let the member forget what it covers. The leader then uploads the rest.
 * So a new leader needs no hand-over.
 * <p>
 * A member only continues a timeline whose end is a part of its own history. In every
 * other case it begins a new one, and leaves that one alone: after a restore or a loss of
 * data, when it lacks the next changes, and when a copy of its data writes there, too.
 * <p>
 * Thread-safe. Methods other than accessors block.
 */
final class Archiver {

	private static final Logger logger = LoggerFactory.getLogger(Archiver.class);

	private static final long SEGMENT_BYTES_MAX = 64 << 20;

	/** The time after which the manifests of other timelines are read again. */
	private static final long OTHERS_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final Repository repository;

	private final BackupSource source;

	/** The manifests that could be read, by name. */
	private final NavigableMap<String, Manifest> known = new TreeMap<>();

	private long knownNanos;

	private volatile @Nullable Manifest current;

	private volatile @Nullable String rival;

	private volatile boolean replaced;

	Archiver(Repository repository, BackupSource source) {
		this.repository = repository;
		this.source = source;
	}

	/** Returns the timeline of this member, {@code null} until it is known. */
	@Nullable Manifest current() {
		return this.current;
	}

	/** Returns the timeline of a cluster that a restore cannot tell from this one. */
	@Nullable String rival() {
		return this.rival;
	}

	/** Whether a successor has taken over, so that this server was stopped. */
	boolean isReplaced() {
		return this.replaced;
	}

	/**
	 * Runs a round. If it uploads, all earlier changes are archived afterwards.
	 * @param uploading whether this member leads, or did so until it was closed
	 */
	synchronized void run(boolean uploading) throws IOException {
		readOthers();
		if (stopIfReplaced()) {
			return;
		}
		Manifest own = findOwn();
		if (own != null) {
			adopt(own);
		}
		if (uploading) {
			if (own == null) {
				begin("no timeline ends in the history of this data");
			}
			else if (!own.equals(this.known.get(own.name()))
					|| own.lastUse().isBefore(Manifest.start(this.known.lastKey()))
					|| !own.writer()
						.equals(Manifest.Writer.of(this.source.owner(), own.writer().sequence(),
								own.writer().time()))) {
				// This also shows that a newer timeline has not taken over.
				write(own);
			}
			upload();
		}
		this.rival = findRival();
	}

	private void readOthers() {
		NavigableSet<String> names = this.repository.timelines();
		long nowNanos = this.source.owner().clock().nanoTime();
		boolean stale = this.known.isEmpty() || nowNanos - this.knownNanos > OTHERS_NANOS;
		this.knownNanos = stale ? nowNanos : this.knownNanos;
		this.known.keySet().retainAll(names);
		names.stream().filter((name) -> stale || !this.known.containsKey(name)).forEach(this::read);
	}

	private @Nullable Manifest read(String name) {
		Manifest manifest = this.repository.read(name);
		if (manifest != null) {
			this.known.put(name, manifest);
		}
		else {
			this.known.remove(name);
		}
		return manifest;
	}

	/** A single server cannot know otherwise that it was replaced while it ran. */
	private boolean stopIfReplaced() {
		for (Manifest other : this.known.values()) {
			Manifest parent = this.known.get(other.origin().parent());
			if (!this.replaced && this.source.owner().single() && parent != null && other.replaces(parent)
					&& parent.origin().history() == this.source.history()) {
				this.replaced = true;
				this.source.stop(new MembershipException(
						"another server has restored the backup of this one at %s, and continues it as the timeline %s"
							.formatted(this.repository.location(), other.name()),
						"Only one of them may run. To use the data of the other one, start this server without data. "
								+ "To keep the data of this one, stop the other, and change 'kv.backup.location' "
								+ "(etcd: --backup-location)"));
			}
		}
		return this.replaced;
	}

	/** Returns the newest timeline that this member can continue. */
	private @Nullable Manifest findOwn() {
		Manifest mine = this.current;
		for (Manifest cached : List.copyOf(this.known.descendingMap().values())) {
			if (cached.origin().history() == this.source.history()
					&& (mine == null || cached.name().compareTo(mine.name()) >= 0)) {
				Manifest found = read(cached.name());
				if (found != null && isInHistory(found.head())) {
					boolean late = mine != null && mine.name().equals(found.name())
							&& (found.writer().sequence() <= mine.writer().sequence()
									|| found.head().position().index() < mine.head().position().index());
					return late ? mine : found;
				}
			}
		}
		return null;
	}

	private boolean isInHistory(Manifest.Head head) {
		StorePosition own = this.source.position();
		if (head.position().index() > own.index() || head.position().revision() > own.revision()) {
			return false;
		}
		int fingerprint = this.source.fingerprint(head.position().revision());
		return fingerprint == head.fingerprint() || fingerprint == 0 || head.fingerprint() == 0;
	}

	private @Nullable String findRival() {
		Manifest mine = this.current;
		return this.known.values()
			.stream()
			.filter((other) -> mine != null && (other.writer().clusterId() == mine.writer().clusterId()
					|| other.origin().parent().equals(mine.name())) && other.isRivalOf(mine))
			.map(Manifest::name)
			.findFirst()
			.orElse(null);
	}

	private void begin(String reason) throws IOException {
		if (this.source.leadingTerm() == 0) {
			// The timeline can be ahead because another member leads now.
			throw new CancellationException();
		}
		long history = this.source.history();
		String parent = this.known.descendingMap()
			.values()
			.stream()
			.filter((each) -> each.origin().history() == history)
			.map(Manifest::name)
			.findFirst()
			.orElse("");
		String restored = parent.isEmpty() ? this.source.restoredFrom() : null;
		StorePosition position = this.source.position();
		StoreMoment now = BackupObject.inMillis(new StoreMoment(position, this.source.owner().clock().now()));
		// The timeline comes after all others, even if the clocks of their writers were
		// ahead.
		Instant start = this.known.values()
			.stream()
			.map((each) -> each.lastUse().plusMillis(1))
			.reduce(now.time(), Comparators::max);
		Manifest next = new Manifest(Manifest.newName(start),
				new Manifest.Origin(history,
						(restored != null) ? restored : parent.isEmpty() ? restoredByHand(position) : parent,
						restored != null, position.revision()),
				Manifest.Writer.of(this.source.owner(), 0, start),
				new Manifest.Head(now, this.source.fingerprint(position.revision()), 0), List.of(), null);
		Manifest lost = this.current;
		write(next);
		if (parent.isEmpty() && lost != null) {
			logger.error("The timeline {} has vanished from {}, or is damaged. Backups begin again as {}", lost.name(),
					this.repository.location(), next.name());
		}
		else if (parent.isEmpty()) {
			logger.info("Backups go to the new timeline {} at {}", next.name(), this.repository.location());
		}
		else {
			logger.warn(
					"Backups continue at revision {} in the new timeline {}, since {}. The revisions between the "
							+ "end of {} and the next snapshot cannot be restored",
					position.revision(), next.name(), reason, parent);
		}
	}

	/**
	 * Returns the timeline whose place a restored file takes, or nothing. Such a file is
	 * known by its revision.
	 */
	private String restoredByHand(StorePosition position) {
		boolean shared = this.known.values().stream().map((each) -> each.writer().clusterId()).distinct().count() > 1;
		return this.known.values()
			.stream()
			.filter((each) -> !shared || each.writer().clusterId() == this.source.owner().clusterId())
			.max(Comparator.comparing(Manifest::lastUse))
			.filter((last) -> position.revision() - last.head().position().revision() >= Catalog.BUMP_MIN)
			.map(Manifest::name)
			.orElse("");
	}

	private void upload() throws IOException {
		long goal = this.source.position().index();
		Manifest manifest = requireNonNull(this.current);
		while (manifest.head().position().index() < goal && this.source.backlog(manifest.head().position()) != null) {
			try (Workspace workspace = Workspace.of(this.source.owner())) {
				Repository.Packed segment = pack(manifest, workspace);
				if (segment == null) {
					begin("this member no longer has all changes that were not archived");
					return;
				}
				int fingerprint = this.source.fingerprint(segment.object().revision());
				this.repository.upload(segment);
				write(manifest.with(new Manifest.Head(segment.object().end(), fingerprint,
						manifest.head().bytesUntilSnapshot() - segment.sizeBytes())));
			}
			manifest = requireNonNull(this.current);
		}
	}

	private Repository.@Nullable Packed pack(Manifest manifest, Workspace workspace) throws IOException {
		StorePosition after = manifest.head().position();
		try (BackupSource.Changes changes = this.source.changes(after, SEGMENT_BYTES_MAX)) {
			if (changes == null) {
				return null;
			}
			StoreMoment end = BackupObject.inMillis(changes.moments().get(changes.moments().size() - 1));
			BackupObject segment = new BackupObject(manifest.name(), false, after.index(), end,
					this.repository.keys().currentId(), "");
			return this.repository.pack(segment, workspace, (out) -> SegmentFormat.write(changes, out));
		}
	}

	/**
	 * Changes the manifest, after a round.
	 * @throws CancellationException if this member no longer writes that timeline
	 */
	synchronized Manifest update(String timeline, UnaryOperator<Manifest> change) throws IOException {
		if (this.source.leadingTerm() != 0) {
			run(true);
		}
		Manifest manifest = this.current;
		if (this.source.leadingTerm() == 0 || this.replaced || manifest == null || !manifest.name().equals(timeline)) {
			throw new CancellationException();
		}
		Manifest next = change.apply(manifest);
		if (!next.equals(manifest)) {
			write(next);
		}
		return requireNonNull(this.current);
	}

	private void write(Manifest manifest) throws IOException {
		Instant time = this.known.keySet()
			.stream()
			.map((name) -> Manifest.start(name).plusMillis(1))
			.reduce(this.source.owner().clock().now().truncatedTo(ChronoUnit.MILLIS), Comparators::max);
		Manifest next = manifest.with(Manifest.Writer.of(this.source.owner(), manifest.writer().sequence() + 1, time));
		try (Workspace workspace = Workspace.of(this.source.owner())) {
			this.repository.write(next, workspace);
		}
		this.known.put(next.name(), next);
		adopt(next);
	}

	private void adopt(Manifest manifest) {
		this.current = manifest;
		this.source.release(manifest.head().position());
	}

}
