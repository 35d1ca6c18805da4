package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.internal.Reasons;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.failure.BackupRestoreException;
import dev.kvserver.server.internal.shared.failure.JvmShutdown;

import static java.util.Objects.requireNonNull;

/**
 * The newest backup as a snapshot file, fetched for a server that has no data.
 */
final class NewestBackup implements BackupDriver.Fetched {

	private static final Logger logger = LoggerFactory.getLogger(NewestBackup.class);

	private final Path file;

	/** The name of the timeline. */
	private final String name;

	/** The revision and time of the restored state. */
	private final String state;

	/** Contains the file. */
	private final Workspace workspace;

	NewestBackup(Path file, String name, String state, Workspace workspace) {
		this.file = file;
		this.name = name;
		this.state = state;
		this.workspace = workspace;
	}

	@Override
	public Path file() {
		return this.file;
	}

	@Override
	public String name() {
		return this.name;
	}

	@Override
	public String state() {
		return this.state;
	}

	/** See {@link BackupDriver#fetch}. */
	static @Nullable NewestBackup fetch(BackupOptions options, BackupOwner owner) {
		Workspace.clean(owner);
		Patience patience = new Patience(owner.clock(), "This server has no data, and waits for its backups");
		try (Repository repository = new Repository(options.location(), options.keys(), patience)) {
			return fetch(repository, owner, options.readOnly());
		}
		catch (BackupException ex) {
			throw failure(options, String.valueOf(ex.getMessage()), ex);
		}
		catch (IOException ex) {
			throw failure(options, "The temporary files cannot be written: " + Reasons.of(ex), ex);
		}
	}

	private static RestoreException failure(BackupOptions options, String reason, Exception cause) {
		return new BackupRestoreException(
				("The backup at %s cannot be restored, as 'kv.backup.restore' (etcd: --backup-restore) "
						+ "asks for. %s. Nothing was changed")
					.formatted(options.location(), reason),
				cause);
	}

	private static @Nullable NewestBackup fetch(Repository repository, BackupOwner owner, boolean readOnly)
			throws IOException {
		// A cluster tries again by itself, and reports the reason in the meantime.
		Catalog catalog = (owner.single() ? repository.patience() : Patience.NONE)
			.retry((progress) -> new Catalog(repository));
		Timeline timeline = catalog.findFor(readOnly ? null : owner);
		if (timeline == null) {
			logger.info("There is no backup at {}, so the store starts empty", repository.location());
			return null;
		}
		logger.warn("There is no data. Restoring the timeline {} from {}", timeline.name(), repository.location());
		// Reserve no space, since no server uses the disk yet.
		Workspace workspace = new Workspace(owner.workDirectory(), 0);
		NewestBackup result = null;
		try {
			BackupChain chain = BackupChain.download(repository, timeline, RestorePoint.LATEST, workspace,
					new LoggedProgress());
			Path file = workspace.newFile();
			long revision = catalog.safeRevision(owner.clock().now());
			TimedPosition state = chain.reached();
			// The server checks the whole file before it imports it.
			chain.write(state.position(), revision, catalog.successor(), file);
			Manifest manifest = requireNonNull(timeline.manifest());
			// After a graceful shutdown, the owner has archived all changes.
			boolean complete = manifest.writer().responseTime().isZero()
					&& manifest.history().revision() == state.position().revision();
			logger.atLevel((complete || readOnly) ? Level.WARN : Level.ERROR)
				.log("The backup has revision {} of {}. Later writes are lost. The store continues at revision {}",
						state.position().revision(), state.time(), revision);
			result = new NewestBackup(file, timeline.name(),
					"revision %d of %s".formatted(state.position().revision(), state.time()), workspace);
			return result;
		}
		finally {
			if (result == null) {
				workspace.close();
			}
		}
	}

	@Override
	public void close() {
		this.workspace.close();
	}

	/** Logs a line every five seconds, and ends the restore if the JVM shuts down. */
	private static final class LoggedProgress implements BackupProgress {

		private long loggedNanos = System.nanoTime();

		@Override
		public void update(String step, long doneBytes, long totalBytes) {
			JvmShutdown.checkStart();
			if (System.nanoTime() - this.loggedNanos > TimeUnit.SECONDS.toNanos(5)) {
				this.loggedNanos = System.nanoTime();
				logger.info("{}: {}", step,
						(totalBytes > 0) ? 100 * doneBytes / totalBytes + " %" : (doneBytes >> 20) + " MB");
			}
		}

	}

}
