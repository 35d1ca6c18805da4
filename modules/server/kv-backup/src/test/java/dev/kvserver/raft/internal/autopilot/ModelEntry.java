package dev.kvserver.raft.internal.autopilot;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.proto.replicapb.EpochState;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.store.storage.EpochPosition;
import org.jspecify.annotations.Nullable;

/**
 * A committed entry of the simulated log, with the state after it.
 *
 * @param previous the entry before it, {@code null} for the first
 * @param logId tells logs apart that have the same cluster id, as Raft's guard does
 * @param term its term
 * @param index its index
 * @param position what the production code knows of the writes
 * @param writes a bit for each write that the state really has
 * @param members the members
 * @param removed the ids of former members
 */
record ModelEntry(@Nullable ModelEntry previous, long logId, long term, long index, EpochPosition position,
		BigInteger writes, List<Member> members, List<Long> removed) {

	static ModelEntry first(long id, List<Member> members) {
		return new ModelEntry(null, id, 1, 1, at(EpochHistory.BLANK.withId(id), id, 1, false), BigInteger.ZERO, members,
				List.of());
	}

	/** Returns the state after an import and the first entry of its first term. */
	static ModelEntry restored(long id, SimulatedLocation.SnapshotFile file, List<Member> members) {
		EpochHistory imported = Objects.requireNonNullElse(file.history(), EpochHistory.BLANK)
			.then(file.hash(), file.revision(), 1);
		return new ModelEntry(null, id, 1, 1, at(imported.withId(id), id, file.revision(), file.history() == null),
				file.writes(), members, List.of());
	}

	private static EpochPosition at(EpochHistory ended, long id, long revision, boolean recoveryDue) {
		return new EpochPosition(
				EpochState.newBuilder().setEnded(ended.epochs()).setOpenId(id).setRecoveryDue(recoveryDue).build(),
				revision, 0);
	}

	ModelEntry beginning() {
		return (this.previous != null) ? this.previous.beginning() : this;
	}

	boolean isRecoveryDue() {
		return this.position.state().getRecoveryDue();
	}

	/** Returns the position of the last entry that has changed the store. */
	StorePosition lastChange() {
		ModelEntry entry = this;
		while (entry.previous != null && entry.previous.position.revision() == this.position.revision()) {
			entry = entry.previous;
		}
		return new StorePosition(entry.index, this.position.revision());
	}

	EpochHistory history() {
		return this.position.history();
	}

	boolean follows(ModelEntry other) {
		ModelEntry entry = this;
		while (entry != null && entry.index > other.index) {
			entry = entry.previous;
		}
		return entry != null && entry.index == other.index && entry.position.equals(other.position);
	}

	boolean isBehind(ModelEntry other) {
		return (this.term != other.term) ? this.term < other.term : this.index < other.index;
	}

	ModelEntry inTerm(long next, long epochId, boolean forced) {
		return new ModelEntry(this, forced ? epochId : this.logId, next, this.index + 1,
				at(history(), epochId, this.position.revision(), isRecoveryDue()), this.writes, this.members,
				this.removed);
	}

	ModelEntry write(int number) {
		EpochState state = this.position.state();
		EpochState used = state.toBuilder().setEnded(state.getEnded().toBuilder().clearLastClientWrite()).build();
		return then(new EpochPosition(used, this.position.revision() + 1, 0), this.writes.setBit(number), this.members);
	}

	ModelEntry recover(RecoveryRequest request) {
		EpochHistory after = history().after(request);
		return then(at(after, after.id(), after.revision(), false), this.writes, this.members);
	}

	ModelEntry with(Member member) {
		return then(this.position, this.writes,
				Stream.concat(this.members.stream().filter((each) -> each.getID() != member.getID()), Stream.of(member))
					.toList());
	}

	ModelEntry without(LongPredicate ids) {
		return then(this.position, this.writes,
				this.members.stream().filter((each) -> !ids.test(each.getID())).toList());
	}

	private ModelEntry then(EpochPosition next, BigInteger nextWrites, List<Member> nextMembers) {
		List<Long> gone = new ArrayList<>(this.removed);
		this.members.forEach((each) -> gone.add(each.getID()));
		nextMembers.forEach((each) -> gone.remove(Long.valueOf(each.getID())));
		return new ModelEntry(this, this.logId, this.term, this.index + 1, next, nextWrites, nextMembers, gone);
	}

	@Nullable Member member(long id) {
		for (Member member : this.members) {
			if (member.getID() == id) {
				return member;
			}
		}
		return null;
	}

	boolean isMajority(List<ModelMember> present) {
		int balance = 0;
		for (Member member : this.members) {
			if (!member.getIsLearner()) {
				balance += present.stream().anyMatch((each) -> each.id() == member.getID()) ? 1 : -1;
			}
		}
		return balance > 0;
	}

}
