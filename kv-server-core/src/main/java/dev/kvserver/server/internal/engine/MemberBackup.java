package dev.kvserver.server.internal.engine;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.BackupSource;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.backup.StorePosition;
import dev.kvserver.server.failure.MembershipException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.CommitListener;
import dev.kvserver.server.internal.replication.journal.BackupJournal;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.MemberProgress;
import dev.kvserver.server.internal.store.storage.ProgressFiles;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.report.KvBackupStatus;

import static java.util.Objects.requireNonNull;

/** Connects an engine with the backups of its server. */
final class MemberBackup implements AutoCloseable {

	private final KvServerOptions options;

	private final OpenedData data;

	private final BackupOwner owner;

	private final BackupJournal journal;

	private volatile KvBackup.@Nullable Running running;

	private MemberBackup(KvServerOptions options, OpenedData data, MvccStore store, BackupOwner owner) {
		this.options = options;
		this.data = data;
		this.owner = owner;
		this.journal = BackupJournal.open(data.storage(), store, options.store().quotaBytes(), options.clock());
	}

	/** Opens the journal before the replay. Returns {@code null} without backups. */
	static @Nullable MemberBackup open(KvServerOptions options, DataOpener opener, OpenedData data, MvccStore store) {
		if (options.store().backup() == null) {
			BackupJournal.delete(data.storage());
			return null;
		}
		return new MemberBackup(options, data, store, opener.backupOwner(options));
	}

	CommitListener journal() {
		return this.journal;
	}

	void start(Engine engine) {
		this.running = requireNonNull(this.options.store().backup()).start(new Source(engine));
	}

	@Nullable KvBackupStatus status() {
		KvBackup.Running started = this.running;
		return (started != null) ? started.status() : null;
	}

	KvBackup.@Nullable Running running() {
		return this.running;
	}

	@Override
	public void close() {
		KvBackup.Running started = this.running;
		if (started != null) {
			started.close();
		}
	}

	/** The engine as the backups see it. */
	private final class Source implements BackupSource {

		private final Engine engine;

		private final BackupJournal journal = MemberBackup.this.journal;

		private volatile long history;

		Source(Engine engine) {
			this.engine = engine;
		}

		@Override
		public BackupOwner owner() {
			return MemberBackup.this.owner;
		}

		@Override
		public @Nullable String restoredFrom() {
			RestoreOptions restore = MemberBackup.this.options.store().restore();
			return (restore != null) ? restore.backup() : null;
		}

		@Override
		public long history() {
			if (this.history == 0 && this.engine.hasCaughtUp()) {
				ProgressFiles progress = MemberBackup.this.data.progress();
				this.history = (progress != null) ? historyOf(progress) : this.journal.id();
			}
			return this.history;
		}

		private long historyOf(ProgressFiles files) {
			try {
				MemberProgress.History known = requireNonNull(files.read()).history();
				return known.confirmed() ? (known.id() ^ MemberBackup.this.data.clusterId()) | 1 : 0;
			}
			catch (StorageException ex) {
				// A copy was just being overwritten.
				return 0;
			}
		}

		@Override
		public long leadingTerm() {
			return this.engine.failure().isBroken() ? 0 : this.engine.consensus().leadership().leadingTerm();
		}

		@Override
		public StorePosition position() {
			return this.journal.position();
		}

		@Override
		public @Nullable Backlog backlog(StorePosition after) {
			return this.journal.backlog(after);
		}

		@Override
		public int fingerprint(long revision) {
			return this.journal.fingerprint(revision);
		}

		@Override
		public @Nullable Changes changes(StorePosition after, long bytesMax) {
			return this.journal.changes(after, bytesMax);
		}

		@Override
		public void release(StorePosition archived) {
			this.journal.release(archived);
		}

		@Override
		public State pin() {
			return PinnedState.of(MemberBackup.this.data.storage(), this.journal,
					this.engine.snapshotMember(MemberBackup.this.options, MemberBackup.this.options.advertisedUrls()));
		}

		@Override
		public void stop(MembershipException reason) {
			this.engine.failure().report("kv-backup", reason);
		}

	}

}
