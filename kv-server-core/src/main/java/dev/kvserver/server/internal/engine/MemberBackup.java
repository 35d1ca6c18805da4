package dev.kvserver.server.internal.engine;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.backup.BackupJournal;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** Adapts an engine to the {@link BackupSource} interface that the backups use. */
final class MemberBackup implements BackupSource {

	private final KvServerOptions options;

	private final Engine engine;

	private final BackupOwner owner;

	private final BackupJournal journal;

	MemberBackup(KvServerOptions options, Engine engine, BackupOwner owner, BackupJournal journal) {
		this.options = options;
		this.engine = engine;
		this.owner = owner;
		this.journal = journal;
	}

	@Override
	public BackupOwner owner() {
		return this.owner;
	}

	/** Opens the journal before the replay. Returns {@code null} without backups. */
	static @Nullable BackupJournal openJournal(KvServerOptions options, OpenedData data, MvccStore store) {
		KvBackup backup = options.store().backup();
		if (backup == null || backup.readOnly()) {
			BackupJournal.delete(data.storage());
			return null;
		}
		return BackupJournal.open(data.storage(), store, options);
	}

	static BackupDriver.Running start(KvServerOptions options, Engine engine, BackupJournal journal) {
		journal.liveWhile(engine::hasCaughtUp);
		MemberBackup source = new MemberBackup(options, engine, DataOpener.backupOwner(options), journal);
		return BackupDriver.of(requireNonNull(options.store().backup())).start(source);
	}

	@Override
	public @Nullable String restoredFrom() {
		RestoreOptions restore = this.engine.dataStart().restore();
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
		return this.engine.data().format().active();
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
	public @Nullable Changes changes(StorePosition after, long maxBytes) {
		return this.journal.changes(after, maxBytes);
	}

	@Override
	public void release(StorePosition archived) {
		this.journal.release(archived);
	}

	@Override
	public boolean postponeRelease() {
		return this.journal.postponeRelease();
	}

	@Override
	public boolean isAwaited() {
		return this.engine.replication().log().parts().apply().pacer().awaitsArchive();
	}

	@Override
	public State pin() {
		return PinnedState.of(this.engine.data().storage(), this.journal,
				this.engine.snapshotMember(this.options, this.options.advertisedUrls()));
	}

}
