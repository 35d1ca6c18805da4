package dev.kvserver.backup.internal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.common.collect.Comparators;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.report.KvBackupStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's backups: owns their two threads, schedules their work, and reports
 * their status.
 */
final class RunningBackups implements BackupDriver.Running {

	private static final Logger logger = LoggerFactory.getLogger(RunningBackups.class);

	/** A backlog of this size is archived at once, before a compaction reaches it. */
	private static final long URGENT_BYTES = 8 << 20;

	private static final Duration MAX_TICK = Duration.ofMillis(250);

	private static final Duration LAST_UPLOAD = Duration.ofSeconds(3);

	private static final String STOPPING = "The member is stopping";

	private static final Duration MAX_PROBE_INTERVAL = Duration.ofSeconds(5);

	private final BackupOptions options;

	private final BackupSource source;

	private final Instant started;

	private final AtomicBoolean delayLogged = new AtomicBoolean();

	private final BackupLoop archiving;

	private final BackupLoop maintenanceLoop;

	/**
	 * Not set until the archiving thread has opened the location, which can take a while.
	 */
	private volatile @Nullable Parts parts;

	/** The term in which this member was the leader during its last round, or 0. */
	private volatile long roundTerm = -1;

	private long roundNanos = System.nanoTime();

	private long probeNanos = System.nanoTime();

	/** Whether the last round has left nothing to upload. */
	private volatile boolean finished;

	/** The last call of {@link #backUp}. Guarded by this. */
	private @Nullable CompletableFuture<KvBackupStatus> requested;

	/** Guarded by this. */
	private boolean closed;

	private RunningBackups(BackupOptions options, BackupSource source) {
		Duration interval = options.interval();
		Duration tick = Comparators.min(MAX_TICK, interval.dividedBy(4));
		this.options = options;
		this.source = source;
		this.started = source.owner().clock().now();
		this.archiving = new BackupLoop("kv-backup", "Changes are not archived. ", tick, interval.dividedBy(2),
				this::archive);
		this.maintenanceLoop = new BackupLoop("kv-backup-maintenance", "Snapshots are not made or verified. ",
				Comparators.min(Duration.ofSeconds(1), interval.dividedBy(4)),
				Comparators.min(Duration.ofMinutes(10), options.snapshotInterval()), this::keep);
	}

	static RunningBackups start(BackupOptions options, BackupSource source) {
		RunningBackups running = new RunningBackups(options, source);
		running.archiving.start();
		running.maintenanceLoop.start();
		return running;
	}

	private void archive(boolean last, boolean retry) throws IOException {
		if (this.source.history() == null) {
			if (!last && (retry || isDue(false))) {
				this.roundNanos = System.nanoTime();
				open().archiver().poll();
			}
			return;
		}
		long term = this.source.leadingTerm();
		Parts open = open();
		if (last) {
			finish(open);
			return;
		}
		BackupSource.Backlog backlog = backlog(open.archiver().current());
		if (retry || term != this.roundTerm || isDue(backlog != null) || this.source.isAwaited()) {
			this.roundNanos = System.nanoTime();
			open.archiver().run(term != 0);
			this.roundTerm = term;
		}
		else if (backlog != null && backlog.bytes() >= URGENT_BYTES) {
			open.archiver().runEarly(term != 0);
		}
		if (term != 0 && System.nanoTime() - this.probeNanos >= probeInterval().toNanos()) {
			this.probeNanos = System.nanoTime();
			open.archiver().answerProbe();
		}
	}

	private void finish(Parts open) throws IOException {
		Manifest covering = (isArchived() && !open.archiver().isManifestDue()) ? open.archiver().current()
				: open.archiver().finish();
		Manifest own = open.archiver().current();
		if (covering != null && covering.newestSnapshot() == null && own != null) {
			open.maintenance().uploadSnapshot(own.name());
		}
		this.finished = covering != null;
		if (this.source.owner().single() && this.source.leadingTerm() != 0) {
			open.archiver().resign();
		}
	}

	/** Whether the last round has shown that all changes can be restored. */
	private boolean isArchived() {
		Parts open = this.parts;
		Manifest manifest = (open != null) ? open.archiver().current() : null;
		return manifest != null && manifest.newestSnapshot() != null && backlog(manifest) == null;
	}

	private Duration probeInterval() {
		return Comparators.min(MAX_PROBE_INTERVAL, this.options.interval());
	}

	private Parts open() {
		Parts open = this.parts;
		if (open == null) {
			if (this.source.restoredFrom() == null) {
				Workspace.clean(this.source.owner());
			}
			Repository repository = new Repository(this.options.location(), this.options.keys());
			Archiver archiver = new Archiver(repository, this.source,
					probeInterval().multipliedBy(3).plus(MAX_PROBE_INTERVAL));
			open = new Parts(repository, archiver,
					new BackupMaintenance(this.options, repository, this.source, archiver));
			this.parts = open;
		}
		return open;
	}

	/** With a backlog, starts after half the interval, to leave time for the upload. */
	private boolean isDue(boolean backlog) {
		return System.nanoTime() - this.roundNanos >= this.options.interval().toNanos() / (backlog ? 2 : 1);
	}

	private BackupSource.@Nullable Backlog backlog(@Nullable Manifest manifest) {
		return (manifest != null) ? this.source.backlog(manifest.head().position())
				: new BackupSource.Backlog(this.started, 0);
	}

	private void keep(boolean last, boolean retry) throws IOException {
		Parts open = this.parts;
		long term = this.source.leadingTerm();
		if (open != null && !last && term != 0 && term == this.roundTerm) {
			open.maintenance().run();
		}
	}

	@Override
	public synchronized CompletableFuture<KvBackupStatus> backUp() {
		if (this.closed || (this.requested != null && !this.requested.isDone())) {
			return CompletableFuture
				.failedFuture(BackupException.invalid(this.closed ? STOPPING : "An earlier request is still running"));
		}
		this.requested = this.archiving.runNow((last, retry) -> archive(false, true))
			.thenCompose((archived) -> this.maintenanceLoop.runNow((last, retry) -> snapshotNow()))
			.thenApply((saved) -> status());
		return this.requested.copy();
	}

	private void snapshotNow() throws IOException {
		Parts open = this.parts;
		Manifest manifest = (open != null) ? open.archiver().current() : null;
		if (open == null || manifest == null) {
			throw new CancellationException();
		}
		open.maintenance().snapshotNow(manifest.name());
	}

	private synchronized void endRequests() {
		this.closed = true;
		if (this.requested != null) {
			this.requested.completeExceptionally(BackupException.invalid(STOPPING));
		}
	}

	@Override
	public KvBackupStatus status() {
		Parts open = this.parts;
		Manifest manifest = (open != null) ? open.archiver().current() : null;
		BackupObject snapshot = (manifest != null) ? manifest.newestSnapshot() : null;
		Duration unarchived = unarchivedFor(manifest);
		String timeline = (manifest != null) ? manifest.name() : "";
		long revision = (open != null) ? restorableRevision(open, manifest) : 0;
		Instant lastSnapshot = (snapshot != null) ? snapshot.end().time() : null;
		Instant lastVerified = (open != null && manifest != null) ? open.maintenance().lastVerified(manifest) : null;
		return new Reports.KvBackupStatus(this.options.location().toString(), this.source.leadingTerm() != 0, timeline,
				revision, unarchived, lastSnapshot, lastVerified,
				this.archiving.failures() + this.maintenanceLoop.failures(), problems(open, unarchived));
	}

	private Duration unarchivedFor(@Nullable Manifest manifest) {
		BackupSource.Backlog backlog = backlog(manifest);
		Instant since = (backlog != null) ? backlog.since() : null;
		if (manifest != null && manifest.newestSnapshot() == null) {
			// Segments cannot be restored before the first snapshot.
			since = manifest.start();
		}
		return (since != null) ? Duration.between(since, this.source.owner().clock().now()).abs() : Duration.ZERO;
	}

	private static long restorableRevision(Parts open, @Nullable Manifest manifest) {
		if (manifest == null) {
			return open.archiver().foundRevision();
		}
		BackupObject snapshot = manifest.newestSnapshot();
		return (snapshot != null) ? Math.max(snapshot.revision(), manifest.head().position().revision()) : 0;
	}

	private List<String> problems(@Nullable Parts open, Duration unarchived) {
		List<String> problems = new ArrayList<>(List.of(this.archiving.problem(), this.maintenanceLoop.problem()));
		if (open != null && this.source.leadingTerm() != 0) {
			String damage = open.maintenance().damage();
			problems.add(this.maintenanceLoop.problem().contains(damage) ? "" : damage);
			problems.add(open.maintenance().clockProblem());
		}
		problems.removeIf(String::isEmpty);
		Duration late = Comparators.max(Duration.ofSeconds(30), this.options.interval().multipliedBy(3));
		if (problems.isEmpty() && unarchived.compareTo(late) > 0) {
			String problem = ("Changes have not been archived for %d seconds. %s is slow, or the leader does not "
					+ "write there")
				.formatted(unarchived.toSeconds(), this.options.location());
			// Both threads can hang at the location, so the caller that notices the delay
			// logs it.
			if (!this.delayLogged.getAndSet(true)) {
				logger.error(problem);
			}
			problems.add(problem);
		}
		else {
			this.delayLogged.set(false);
		}
		if (open != null && !open.archiver().conflict().isEmpty()) {
			problems.add(open.archiver().conflict());
		}
		return List.copyOf(problems);
	}

	@Override
	public void close() {
		endRequests();
		this.maintenanceLoop.close(Duration.ZERO);
		this.archiving.close(LAST_UPLOAD.plus(Comparators.min(this.options.interval(), Duration.ofSeconds(10))));
		EpochHistory history = this.source.history();
		if (history != null && !history.isBlank() && !this.finished && !isArchived()) {
			logger.error(
					"The server stops at revision {}, but its backup at {} is only known to reach revision {}. "
							+ "Keep its data",
					this.source.position().revision(), this.options.location(), status().archivedRevision());
		}
		Parts open = this.parts;
		if (open != null) {
			open.repository().close();
		}
	}

	private record Parts(Repository repository, Archiver archiver, BackupMaintenance maintenance) {

	}

}
