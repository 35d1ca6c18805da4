package dev.kvserver.server.internal.engine;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import dev.kvserver.server.internal.replication.backup.BackupJournal;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.StateHash;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.snapshot.StateHasher;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * The stored state and the key index, both pinned at the same log entry.
 */
final class PinnedState implements BackupSource.State {

	private static final long RETRY_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

	/** The stored state. */
	private final Storage.Pinned pin;

	/** The key index. */
	private final StoreView view;

	/** The description of this member for a snapshot. */
	private final SnapshotMember member;

	PinnedState(Storage.Pinned pin, StoreView view, SnapshotMember member) {
		this.pin = pin;
		this.view = view;
		this.member = member;
	}

	/**
	 * Pins the current state. Retries until storage and view are at the same applied
	 * index.
	 */
	static PinnedState of(Storage storage, BackupJournal journal, SnapshotMember member) {
		while (!Thread.currentThread().isInterrupted()) {
			Storage.Pinned pin = storage.pin();
			StoreView view = journal.view();
			if (AppliedIndex.read(pin) == view.appliedIndex()) {
				return new PinnedState(pin, view, member);
			}
			pin.close();
			LockSupport.parkNanos(RETRY_NANOS);
		}
		throw new CancellationException();
	}

	@Override
	public StorePosition position() {
		return new StorePosition(this.view.appliedIndex(), this.view.revision());
	}

	@Override
	public void writeSnapshot(OutputStream target) throws IOException {
		SnapshotSave.write(this.pin, this.member, target, Thread.currentThread()::isInterrupted);
	}

	@Override
	public StateHash hash() {
		return StateHasher.of(this.pin, this.view);
	}

	@Override
	public void close() {
		this.pin.close();
	}

}
