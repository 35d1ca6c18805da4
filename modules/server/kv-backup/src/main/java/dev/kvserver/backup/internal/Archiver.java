package dev.kvserver.backup.internal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.google.common.collect.Comparators;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * Keeps a member's timeline up to date. All members run the same rounds: they read the
 * manifest, and release the changes that it covers. The leader then uploads the remaining
 * changes. A new leader therefore needs no handover.
 * <p>
 * A member only continues a timeline whose end is a part of its own history. It begins a
 * new timeline after a recovery, when it lacks the next changes, and when a server with a
 * copy of its data writes to the same timeline. It never writes to a location that
 * another history owned before.
 * <p>
 * Thread-safe. Methods other than accessors block.
 */
final class Archiver {

	private static final Logger logger = LoggerFactory.getLogger(Archiver.class);

	private static final long MAX_SEGMENT_BYTES = 64 << 20;

	/**
	 * The number of rounds after which the manifests of other timelines are read again.
	 */
	private static final int OTHERS_ROUNDS = 30;

	private final Repository repository;

	private final BackupSource source;

	/** The manifests that could be read, by name. */
	private final NavigableMap<String, Manifest> known = new TreeMap<>();

	/** The timelines whose unsupported format has already been logged. */
	private final Set<String> unsupported = new HashSet<>();

	private int rounds;

	private volatile long foundRevision;

	/** See {@link TimelineHead#responseTime()}. */
	private Duration responseTime;

	private String answeredProbe = "";

	private volatile @Nullable Manifest current;

	/** The last manifest that was left for a later round to write. */
	private volatile @Nullable Manifest unwritten;

	private volatile String conflict = "";

	Archiver(Repository repository, BackupSource source, Duration responseTime) {
		this.responseTime = responseTime;
		this.repository = repository;
		this.source = source;
	}

	/** Returns the timeline of this member, {@code null} until it is known. */
	@Nullable Manifest current() {
		return this.current;
	}

	/** Whether the stored manifest lacks segments that this member has uploaded. */
	boolean isManifestDue() {
		Manifest manifest = this.current;
		return manifest != null && manifest.equals(this.unwritten);
	}

	/** Describes another history at the location; empty if there is none. */
	String conflict() {
		return this.conflict;
	}

	/**
	 * Runs a round. After an uploading round, all earlier changes are archived.
	 * @param uploading whether this member leads
	 */
	synchronized void run(boolean uploading) throws IOException {
		readOthers(this.rounds++ % OTHERS_ROUNDS == 0 || !this.conflict.isEmpty());
		Manifest own = findOwn();
		if (own == null && uploading) {
			readOthers(true);
			// The timeline can be ahead because another member leads now.
			if (!this.source.owner().single() && this.source.leadingTerm() != 0) {
				this.source.catchUp();
			}
			own = findOwn();
		}
		if (own != null) {
			adopt(own);
		}
		if (uploading && own != null) {
			upload(false);
			Manifest last = requireNonNull(this.current);
			Manifest.Writer written = last.writer();
			if (!last.equals(this.known.get(last.name()))
					|| !written.equals(writer(written.history(), written.sequence(), written.time()))) {
				write(last);
			}
		}
		else if (uploading && mayBegin()) {
			begin("the last timeline cannot be continued with this data");
			upload(false);
		}
		String found = findConflict(uploading);
		if (!found.isEmpty()
				&& !EpochHistory.withoutDescriptions(found).equals(EpochHistory.withoutDescriptions(this.conflict))) {
			logger.error(found);
		}
		this.conflict = found;
	}

	/**
	 * Archives a large backlog between two rounds. A restore finds segments without the
	 * manifest, and a bucket may keep each version of it. So the manifest is left to the
	 * next round, as long as the members can continue from the stored one.
	 * @param uploading whether this member leads
	 */
	synchronized void runEarly(boolean uploading) throws IOException {
		Manifest own = uploading ? findOwn() : null;
		if (own == null) {
			run(uploading);
			return;
		}
		adopt(own);
		upload(true);
	}

	/** Only reads the location, for a member that does not serve. */
	synchronized void poll() {
		readOthers(true);
		this.foundRevision = this.known.values()
			.stream()
			.mapToLong((each) -> each.head().position().revision())
			.max()
			.orElse(0);
	}

	/**
	 * Returns the highest archived revision that was found by the last {@link #poll()},
	 * or 0.
	 */
	long foundRevision() {
		return this.foundRevision;
	}

	/** Answers a starting server's probe, to show that the location is still in use. */
	synchronized void answerProbe() throws IOException {
		String probe = this.repository.readProbe();
		if (!probe.equals(this.answeredProbe)) {
			run(true);
			if (this.current != null) {
				write(this.current);
			}
			this.answeredProbe = probe;
		}
	}

	/**
	 * Archives a member's changes at shutdown, even if it is not the leader: the member
	 * cannot know whether the leader will outlive it.
	 * @return a manifest that covers all its changes, {@code null} if there is none
	 */
	synchronized @Nullable Manifest finish() throws IOException {
		readOthers(false);
		Manifest own = findOwn();
		// Only a leader may compete with a later timeline.
		if (own != null && own.name().equals(this.known.lastKey())) {
			adopt(own);
			upload(false);
			if (isManifestDue()) {
				write(requireNonNull(this.current));
			}
			return this.current;
		}
		for (Manifest other : this.known.descendingMap().values()) {
			if (other.head().position().index() >= this.source.position().index()
					&& other.history().continues(history())) {
				return other;
			}
		}
		if (this.source.leadingTerm() == 0) {
			return null;
		}
		run(true);
		return this.current;
	}

	/** Records a graceful shutdown, so that the next server need not wait. */
	synchronized void resign() throws IOException {
		this.responseTime = Duration.ZERO;
		run(true);
	}

	/**
	 * Whether this member's timeline began with a restore, and its parent has all writes
	 * of clients.
	 */
	boolean isUnused(String timeline) {
		Manifest own = this.current;
		EpochHistory history = this.source.history();
		if (own == null || !own.name().equals(timeline) || history == null || !history.isUnused()
				|| history.id() != own.history().id()) {
			return false;
		}
		// Only an unused store waits for a round, since it loses nothing by that.
		synchronized (this) {
			Manifest parent = this.known.get(own.origin().parent());
			return parent == null || !parent.history().lacksClientWritesOf(history);
		}
	}

	private EpochHistory history() {
		return requireNonNull(this.source.history());
	}

	private void readOthers(boolean again) {
		NavigableSet<String> names = this.repository.timelines();
		this.known.keySet().retainAll(names);
		for (String name : names) {
			Manifest cached = this.known.get(name);
			// Reread an unused timeline, since the first client write makes it a
			// competitor.
			if (again || cached == null || cached.history().isUnused()) {
				read(name);
			}
		}
	}

	private @Nullable Manifest read(String name) {
		Manifest manifest = null;
		try {
			manifest = this.repository.readSupported(name);
		}
		catch (UnsupportedFormatException ex) {
			this.known.remove(name);
			if ((this.current != null || !this.known.isEmpty()) && this.known.higherKey(name) == null) {
				// A later release has taken over. Each round reads this manifest again,
				// and fails here.
				throw ex;
			}
			if (this.unsupported.add(name)) {
				logger.warn("The timeline {} is left alone, and never deleted. {}", name, ex.getMessage());
			}
		}
		if (manifest != null) {
			this.known.put(name, manifest);
		}
		else {
			this.known.remove(name);
		}
		return manifest;
	}

	/**
	 * Whether this server may start a timeline. If the location was unreachable at
	 * startup, the location may belong to another cluster.
	 */
	private boolean mayBegin() {
		if (this.current != null) {
			return true;
		}
		List<TimelineHead> heads = Catalog.readHeads(this.repository);
		TimelineHead covered = heads.stream().filter((each) -> !each.isAheadOf(history())).findFirst().orElse(null);
		if (covered != null && covered.damaged()) {
			logger.warn("The manifest of the timeline {} is missing or cannot be read, so this data cannot be compared "
					+ "with it. Its objects have no later revision. They are never deleted", covered.name());
		}
		return heads.isEmpty() || covered != null;
	}

	/** Returns the newest timeline that this member can continue. */
	private @Nullable Manifest findOwn() {
		Manifest mine = this.current;
		for (Manifest cached : List.copyOf(this.known.descendingMap().values())) {
			if (cached.history().id() == history().id()
					&& (mine == null || cached.name().compareTo(mine.name()) >= 0)) {
				Manifest found = read(cached.name());
				if (found != null && isInHistory(found)) {
					boolean late = mine != null && mine.name().equals(found.name())
							&& (found.writer().sequence() <= mine.writer().sequence()
									|| found.head().position().index() < mine.head().position().index());
					return late ? mine : found;
				}
			}
		}
		return null;
	}

	/**
	 * Whether this member's history continues a timeline. Returns {@code false} if the
	 * history continues a competing timeline that the manifest lists, even if no write is
	 * missing.
	 */
	private boolean isInHistory(Manifest manifest) {
		return manifest.head().position().index() <= this.source.position().index()
				&& history().continues(manifest.history())
				&& manifest.writer()
					.rivals()
					.stream()
					.map(this.known::get)
					.noneMatch((competing) -> competing != null && history().continues(competing.history()));
	}

	/**
	 * Describes a competing timeline; empty if there is none. A follower can lag behind
	 * its own timeline, so it only reports a conflict if there are several heads.
	 */
	private String findConflict(boolean uploading) {
		Manifest mine = this.current;
		// A timeline without a manifest can be the reason why nothing is archived.
		List<TimelineHead> heads = (uploading && mine == null) ? Catalog.readHeads(this.repository)
				: Manifest.heads(this.known.values()).stream().map(Manifest::asHead).toList();
		TimelineHead competing = heads.stream()
			.filter((each) -> mine == null || !each.name().equals(mine.name()))
			.findFirst()
			.orElse(null);
		if (competing == null || (!uploading && (mine == null || heads.size() == 1))) {
			return "";
		}
		String remedy = history().contains(competing.history()) ? "delete that timeline"
				: "restart this server with 'kv.server.store.discard-history=%s' (etcd: --discard-history)"
					.formatted(competing.history().branch(history()));
		return ("Another cluster has written to %s, or this one has lost data: the data here %s does not continue "
				+ "%s. %s. To keep both, give one of them another location. To give up the writes of "
				+ "this server, stop it. To give up those of the timeline, stop its owner, and %s")
			.formatted(this.repository.location(),
					history().describeArchived((mine != null) ? mine.head().end().time() : Instant.EPOCH, "serving"),
					competing.describe(competing.responseTime().isZero() ? "not serving" : "may be serving"),
					(mine != null) ? "An automatic restore does not choose between them" : "Nothing is archived",
					remedy);
	}

	private void begin(String reason) throws IOException {
		if (this.source.leadingTerm() == 0) {
			// The timeline can be ahead because another member leads now.
			throw new CancellationException();
		}
		EpochHistory history = history();
		Optional<String> continued = newest(
				(each) -> !each.isBlank() ? history.continues(each) : each.id() == history.id());
		String restored = (continued.isEmpty() && this.current == null) ? this.source.restoredFrom() : null;
		String parent = (restored != null) ? restored : continued.or(() -> newest(history::contains)).orElse("");
		StorePosition position = this.source.position();
		TimedPosition now = BackupObject.inMillis(new TimedPosition(position, this.source.owner().clock().now()));
		// The new timeline must sort after all others, even if the clocks of their
		// writers were ahead, or their manifests are lost.
		Stream<Instant> begun = Stream
			.concat(this.repository.timelines().stream(), this.repository.store().folders().stream())
			.filter((name) -> name.matches(Manifest.NAME))
			.map(Manifest::start);
		Instant start = Stream.concat(begun, this.known.values().stream().map(Manifest::lastUse))
			.map((time) -> time.plusMillis(1))
			.reduce(now.time(), Comparators::max);
		Manifest next = new Manifest(Manifest.newName(start), new Manifest.Origin(parent, restored != null),
				writer(history, 0, start), new Manifest.Head(now, now.time(), 0), List.of(), null);
		Manifest lost = this.current;
		write(next);
		if (lost != null && !this.known.containsKey(lost.name())) {
			logger.error("The timeline {} has vanished from {}, or is damaged. Backups begin again as {}", lost.name(),
					this.repository.location(), next.name());
		}
		else if (continued.isEmpty()) {
			logger.info("Backups go to the new timeline {} at {}", next.name(), this.repository.location());
		}
		else {
			logger.warn(
					"Backups continue at revision {} in the new timeline {}, since {}. The revisions between the "
							+ "end of {} and the next snapshot cannot be restored",
					position.revision(), next.name(), reason, parent);
		}
	}

	private Optional<String> newest(Predicate<EpochHistory> filter) {
		return this.known.descendingMap()
			.values()
			.stream()
			.filter((each) -> filter.test(each.history()))
			.map(Manifest::name)
			.findFirst();
	}

	private Manifest.Writer writer(EpochHistory history, long sequence, Instant time) {
		List<String> rivals = this.known.values()
			.stream()
			.filter((each) -> !history().contains(each.history()))
			.map(Manifest::name)
			.toList();
		BackupOwner owner = this.source.owner();
		return new Manifest.Writer(owner.clusterId(), Manifest.Writer.hash(owner.token()),
				owner.single() ? Manifest.Writer.hash(owner.name()) : "", history, rivals, this.responseTime, sequence,
				time, BackupFormat.of(this.source));
	}

	private void upload(boolean early) throws IOException {
		long goal = this.source.position().index();
		Manifest manifest = requireNonNull(this.current);
		while (manifest.head().position().index() < goal && this.source.backlog(manifest.head().position()) != null) {
			try (Workspace workspace = Workspace.of(this.source.owner())) {
				Repository.Packed segment = pack(manifest, workspace);
				if (segment == null) {
					begin("this member no longer has all changes that were not archived");
					return;
				}
				historyFor(manifest);
				this.repository.upload(segment);
				Manifest next = manifest.with(new Manifest.Head(segment.object().end(), segment.object().end().time(),
						manifest.head().bytesUntilSnapshot() - segment.sizeBytes()));
				if (early && this.source.postponeRelease()) {
					this.unwritten = next;
					adopt(next);
				}
				else {
					write(next);
				}
			}
			manifest = requireNonNull(this.current);
		}
	}

	private Repository.@Nullable Packed pack(Manifest manifest, Workspace workspace) throws IOException {
		StorePosition after = manifest.head().position();
		try (BackupSource.Changes changes = this.source.changes(after, MAX_SEGMENT_BYTES)) {
			if (changes == null) {
				return null;
			}
			TimedPosition end = BackupObject
				.inMillis(changes.timedPositions().get(changes.timedPositions().size() - 1));
			BackupObject segment = new BackupObject(manifest.name(), false, after.index(), end,
					this.repository.keys().currentId(), "");
			return this.repository.pack(segment, workspace,
					(out) -> SegmentFormat.write(BackupFormat.of(this.source), changes, out));
		}
	}

	/**
	 * Runs a round, and then updates the manifest.
	 * @throws CancellationException if this member no longer writes that timeline
	 */
	synchronized Manifest update(String timeline, UnaryOperator<Manifest> change) throws IOException {
		if (this.source.leadingTerm() != 0) {
			run(true);
		}
		Manifest manifest = this.current;
		if (this.source.leadingTerm() == 0 || manifest == null || !manifest.name().equals(timeline)) {
			throw new CancellationException();
		}
		Manifest next = change.apply(manifest);
		if (!next.equals(manifest)) {
			write(next);
		}
		return requireNonNull(this.current);
	}

	private void write(Manifest manifest) throws IOException {
		Instant now = this.source.owner().clock().now().truncatedTo(ChronoUnit.MILLIS);
		Instant time = this.known.keySet()
			.stream()
			.map((name) -> Manifest.start(name).plusMillis(1))
			.reduce(now, Comparators::max);
		Manifest.Head head = manifest.head();
		boolean complete = this.source.leadingTerm() != 0 && this.source.backlog(head.position()) == null;
		Manifest.Writer writer = writer(historyFor(manifest), manifest.writer().sequence() + 1, time);
		// Make a snapshot due if the level was raised: a release that drops the earlier
		// level can only restore from a later snapshot.
		boolean raised = writer.format().level() > manifest.writer().format().level();
		Manifest next = manifest.with(writer)
			.with(new Manifest.Head(head.end(), complete ? now : head.complete(),
					raised ? 0 : head.bytesUntilSnapshot()));
		try (Workspace workspace = Workspace.of(this.source.owner())) {
			this.repository.write(next, workspace);
		}
		this.known.put(next.name(), next);
		adopt(next);
	}

	/** Cancels the round if a recovery has since replaced the member's history. */
	private EpochHistory historyFor(Manifest manifest) {
		EpochHistory history = history();
		if (history.id() != manifest.history().id()) {
			throw new CancellationException();
		}
		return history;
	}

	private void adopt(Manifest manifest) {
		this.current = manifest;
		if (!isManifestDue()) {
			this.source.release(manifest.head().position());
		}
	}

}
