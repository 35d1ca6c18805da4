package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import org.jspecify.annotations.Nullable;

/**
 * The {@link BackupDriver} for the location that {@link BackupOptions} configures.
 */
public final class DefaultBackupDriver implements BackupDriver {

	private final BackupOptions options;

	private DefaultBackupDriver(BackupOptions options) {
		// A server that can never make or restore a backup must not start.
		Repository.loadZstandard();
		this.options = options;
	}

	@Override
	public boolean restoresIfEmpty() {
		return this.options.restoresIfEmpty();
	}

	@Override
	public boolean readOnly() {
		return this.options.readOnly();
	}

	@Override
	public @Nullable Fetched fetch(BackupOwner owner) {
		return NewestBackup.fetch(this.options, owner);
	}

	@Override
	public Running start(BackupSource source) {
		return RunningBackups.start(this.options, source);
	}

	@Override
	public List<TimelineHead> heads() {
		try (Repository repository = new Repository(this.options.location(), this.options.keys())) {
			return Catalog.readHeads(repository);
		}
	}

	@Override
	public void probe(BackupOwner asking) {
		try (Repository repository = new Repository(this.options.location(), this.options.keys());
				Workspace workspace = new Workspace(asking.workDirectory(), 0)) {
			repository.writeProbe(workspace);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** The provider that is registered in {@code META-INF/services}. */
	public static final class Factory implements Provider {

		@Override
		public BackupDriver driver(KvBackup backup) {
			return new DefaultBackupDriver((BackupOptions) backup);
		}

	}

}
