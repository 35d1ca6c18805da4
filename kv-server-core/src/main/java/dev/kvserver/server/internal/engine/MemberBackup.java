package dev.kvserver.server.internal.engine;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.BackupSource;
import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.backup.StorePosition;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.CommitListener;
import dev.kvserver.server.internal.replication.journal.BackupJournal;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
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
		this.journal = BackupJournal.open(data.storage(), store, options);
	}

	/** Opens the journal before the replay. Returns {@code null} without backups. */
	static @Nullable MemberBackup open(KvServerOptions options, OpenedData data, MvccStore store) {
		KvBackup backup = options.store().backup();
		if (backup == null || backup.readOnly()) {
			BackupJournal.delete(data.storage());
			return null;
		}
		return new MemberBackup(options, data, store, DataOpener.backupOwner(options));
	}

	CommitListener journal() {
		return this.journal;
	}

	void start(Engine engine) {
		this.journal.liveWhile(engine::hasCaughtUp);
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

		Source(Engine engine) {
			this.engine = engine;
		}

		@Override
		public BackupOwner owner() {
			return MemberBackup.this.owner;
		}

		@Override
		public @Nullable String restoredFrom() {
			RestoreOptions restore = MemberBackup.this.data.start().restore();
			return (restore != null) ? restore.backup() : null;
		}

		@Override
		public @Nullable EpochHistory history() {
			EpochHistory history = this.engine.history();
			return (this.engine.hasCaughtUp() && history.id() != 0) ? history : null;
		}

		@Override
		public void catchUp() {
			try {
				RecoveryProposer.catchUp(this.engine.consensus());
			}
			catch (CompletionException ex) {
				throw new CancellationException(ex.getMessage());
			}
		}

		@Override
		public long leadingTerm() {
			return this.engine.failure().isBroken() ? 0 : this.engine.consensus().leadership().leadingTerm();
		}

		@Override
		public int formatLevel() {
			return MemberBackup.this.data.format().active();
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

	}

}
