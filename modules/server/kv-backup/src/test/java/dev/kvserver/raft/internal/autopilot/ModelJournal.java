package dev.kvserver.raft.internal.autopilot;

import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StateHash;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;

/** A {@link ModelMember} as its backups see it: with positions, but without data. */
record ModelJournal(ModelMember member, BackupOwner owner, @Nullable String restoredFrom) implements BackupSource {

	@Override
	public @Nullable EpochHistory history() {
		return this.member.serving ? this.member.last().history() : null;
	}

	@Override
	public void catchUp() {
		if (!this.member.replicate()) {
			throw new CancellationException();
		}
	}

	@Override
	public long leadingTerm() {
		return this.member.leads() ? this.member.replica.term : 0;
	}

	@Override
	public int formatLevel() {
		return 1;
	}

	@Override
	public StorePosition position() {
		return this.member.last().lastChange();
	}

	@Override
	public @Nullable Backlog backlog(StorePosition after) {
		return (position().index() > after.index()) ? new Backlog(this.owner.clock().now(), 1) : null;
	}

	@Override
	public @Nullable Changes changes(StorePosition after, long maxBytes) {
		return (after.index() >= this.member.replica.journalStart) ? now() : null;
	}

	@Override
	public void release(StorePosition archived) {
		this.member.replica.journalStart = Math.max(this.member.replica.journalStart,
				Math.min(archived.index(), position().index()));
	}

	@Override
	public State pin() {
		return now();
	}

	private Content now() {
		return new Content(position(), List.of(new TimedPosition(position(), this.owner.clock().now())));
	}

	private record Content(StorePosition position, List<TimedPosition> timedPositions) implements Changes, State {

		@Override
		public void forEach(Consumer<StoredChange> consumer) {
			// The location notes the writes.
		}

		@Override
		public void writeSnapshot(OutputStream target) {
			// The location notes the writes.
		}

		@Override
		public StateHash hash() {
			throw new UnsupportedOperationException("the simulation verifies no data");
		}

		@Override
		public void close() {
			// Nothing is held.
		}

	}

}
