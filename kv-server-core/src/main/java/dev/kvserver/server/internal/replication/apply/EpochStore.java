package dev.kvserver.server.internal.replication.apply;

import java.util.function.Consumer;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.proto.replicapb.EpochState;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.EpochPosition;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.StoredEpochs;

/**
 * The {@link EpochHistory} of the replicated state. The first entry of each term carries
 * a random epoch id, which begins a new epoch. The apply thread changes the history, and
 * any thread can read it.
 */
public final class EpochStore {

	private final MvccStore store;

	private long otherWrites;

	private EpochState state;

	private long term;

	/** The revision plus {@link #otherWrites}, before the current entry was applied. */
	private long endBefore;

	private volatile EpochPosition published;

	private Consumer<EpochPosition> listener = (position) -> {
	};

	/** Loads the epochs. Called after the keys have been loaded. Blocks on the disk. */
	public EpochStore(Storage storage, MvccStore store) {
		this.store = store;
		this.otherWrites = StoredEpochs.readOtherWrites(storage);
		this.state = StoredEpochs.read(storage);
		this.term = store.view().appliedTerm();
		this.published = position();
	}

	/** Returns the position that readers see. */
	public EpochPosition published() {
		return this.published;
	}

	/**
	 * Sets a listener that is notified of each write before the write's caller gets a
	 * response. Called before the replay.
	 */
	public void reportTo(Consumer<EpochPosition> next) {
		this.listener = next;
		next.accept(this.published);
	}

	private EpochPosition position() {
		return new EpochPosition(this.state, this.store.revision(), this.otherWrites);
	}

	void applying(LogEntry entry) {
		beginTerm(entry);
		this.endBefore = this.store.revision() + this.otherWrites;
	}

	/**
	 * If this request is the first client write after a recovery, clears the stored
	 * {@code lastClientWrite} field.
	 */
	void applied(InternalRaftRequest request) {
		if (this.state.getEnded().hasLastClientWrite() && this.store.revision() + this.otherWrites != this.endBefore
				&& !(request.hasLeaseExpire() || request.hasDeclarationNote() || request.hasRecovery())) {
			this.state = this.state.toBuilder()
				.setEnded(this.state.getEnded().toBuilder().clearLastClientWrite())
				.build();
			StoredEpochs.put(this.store.batch(), this.state);
		}
	}

	private void beginTerm(LogEntry entry) {
		if (entry.term() == this.term) {
			return;
		}
		this.term = entry.term();
		long id = entry.request().getEpochId();
		if (id != 0) {
			EpochHistory ended = position().history();
			begin((ended.id() != 0) ? ended : ended.withId(id), id, this.state.getRecoveryDue());
		}
	}

	/** Counts a write that does not necessarily increase the revision. */
	void countWrite() {
		StoredEpochs.putOtherWrites(this.store.batch(), ++this.otherWrites);
	}

	void recover(RecoveryRequest recovery) {
		EpochHistory before = position().history();
		EpochHistory after = before.after(recovery);
		if (after.id() != before.id()) {
			this.store.skipTo(after.revision(), EpochHistory.keepsHistory(recovery));
			begin(after, after.id(), false);
		}
	}

	private void begin(EpochHistory ended, long id, boolean recoveryDue) {
		this.state = EpochState.newBuilder().setEnded(ended.epochs()).setOpenId(id).setRecoveryDue(recoveryDue).build();
		this.otherWrites = 0;
		StoredEpochs.put(this.store.batch(), this.state);
		StoredEpochs.putOtherWrites(this.store.batch(), 0);
	}

	void publish() {
		this.published = position();
		this.listener.accept(this.published);
	}

}
