package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CancellationException;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.jspecify.annotations.Nullable;

/**
 * Lets a simulation call the decisions of this package step by step. It stands for
 * {@link RunningBackups} without its threads, and for {@link NewestBackup} without the
 * content of the objects.
 */
public final class SteppedBackups {

	/** What the owners of a location promise with the default interval. */
	public static final Duration RESPONSE_TIME = Duration.ofSeconds(20);

	private final BackupSource source;

	private final Archiver archiver;

	private final BackupMaintenance maintenance;

	public SteppedBackups(BackupOptions options, BackupSource source) {
		Repository repository = open(options);
		this.source = source;
		this.archiver = new Archiver(repository, source, RESPONSE_TIME);
		this.maintenance = new BackupMaintenance(options, repository, source, this.archiver);
	}

	private static Repository open(BackupOptions options) {
		return new Repository(options.location(), options.keys());
	}

	/** Runs a round, and returns whether it has succeeded. */
	public boolean archive() {
		return attempt(() -> this.archiver.run(this.source.leadingTerm() != 0));
	}

	public boolean answerProbe() {
		return attempt(this.archiver::answerProbe);
	}

	/** Takes the first snapshot of the timeline, unless it has one. */
	public boolean snapshot() {
		Manifest manifest = this.archiver.current();
		return manifest != null
				&& (manifest.newestSnapshot() != null || attempt(() -> this.maintenance.snapshotNow(manifest.name())));
	}

	/** Does the last round of a member, and returns whether that reports no error. */
	public boolean stop() {
		return attempt(() -> {
			Manifest covering = this.archiver.finish();
			Manifest own = this.archiver.current();
			if (covering == null) {
				throw new CancellationException();
			}
			if (covering.newestSnapshot() == null && own != null) {
				this.maintenance.uploadSnapshot(own.name());
			}
		});
	}

	/** Returns the name of the member's timeline, or nothing. */
	public String timeline() {
		Manifest manifest = this.archiver.current();
		return (manifest != null) ? manifest.name() : "";
	}

	/** Describes another history at the location; empty if there is none. */
	public String conflict() {
		return this.archiver.conflict();
	}

	private static boolean attempt(Step step) {
		try {
			step.run();
			return true;
		}
		catch (BackupException | CancellationException ex) {
			return false;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Chooses what a server without data restores; {@code null} for nothing. */
	public static @Nullable Choice newest(BackupOptions options, BackupOwner owner) {
		Catalog catalog = new Catalog(open(options));
		Timeline timeline = catalog.findFor(owner);
		return (timeline != null) ? choose(catalog, timeline, owner.clock().now()) : null;
	}

	/** Chooses what the command restores, with or without the name of a timeline. */
	public static Choice byHand(BackupOptions options, @Nullable String timeline, Instant now) {
		Catalog catalog = new Catalog(open(options));
		return choose(catalog, catalog.find(new RestorePoint(timeline, 0, null)), now);
	}

	private static Choice choose(Catalog catalog, Timeline timeline, Instant now) {
		BackupObject snapshot = timeline.snapshots().get(timeline.snapshots().size() - 1);
		BackupObject last = timeline.segments()
			.after(snapshot.index(), Long.MAX_VALUE)
			.stream()
			.map(Segments.Sized::segment)
			.reduce(snapshot, (earlier, later) -> later);
		return new Choice(timeline.name(), last.name(), catalog.safeRevision(now), catalog.successor());
	}

	/**
	 * The plan of a restore.
	 *
	 * @param timeline the name of the timeline
	 * @param lastObject the name of the object with which the state ends
	 * @param revision the revision of the restored data
	 * @param history its history
	 */
	public record Choice(String timeline, String lastObject, long revision, EpochHistory history) {

	}

	private interface Step {

		void run() throws IOException;

	}

}
