package dev.kvserver.raft.internal.member;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.LogContext;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * The state of a member of a cluster. Entries are applied on the thread of the consensus.
 * Another thread removes compacted revisions between batches. A lock prevents them from
 * changing the state at the same time.
 */
final class MemberStateMachine implements StateMachine, Agent {

	private final ReplicatedState state;

	private final Storage storage;

	private final Supplier<EpochHistory> acknowledged;

	private final ApplyLoop apply;

	private final LeaderCallHandler leaderCalls;

	private final Consumer<Throwable> onFailure;

	/**
	 * Whether only a part of a batch was applied because of a failure. If so, nothing
	 * more may be written: the changes would be stored without their index, and applied
	 * again after a restart.
	 */
	private boolean inconsistent;

	MemberStateMachine(LogContext context, ConsensusParts parts, Supplier<EpochHistory> acknowledged) {
		this.state = parts.state();
		this.storage = parts.data().storage();
		this.acknowledged = acknowledged;
		this.apply = parts.apply();
		this.leaderCalls = context.leaderCalls();
		this.onFailure = context::fail;
	}

	@Override
	public synchronized void committed(List<LogEntry> batch) {
		if (this.inconsistent) {
			throw EtcdError.STOPPED.exception();
		}
		try {
			this.apply.apply(batch);
		}
		catch (Throwable ex) {
			this.inconsistent = true;
			failed(ex);
			throw ex;
		}
	}

	@Override
	public synchronized int doWork() {
		if (this.inconsistent) {
			return 0;
		}
		try {
			return this.apply.doWork();
		}
		catch (Throwable ex) {
			this.inconsistent = true;
			throw ex;
		}
	}

	@Override
	public synchronized long idleNanos() {
		return this.inconsistent ? Long.MAX_VALUE : this.apply.idleNanos();
	}

	@Override
	public synchronized void onClose() {
		this.apply.onClose();
	}

	@Override
	public void check(InternalRaftRequest request) {
		ProposalChecks.check(request);
	}

	@Override
	public long appliedIndex() {
		return this.state.store().view().appliedIndex();
	}

	@Override
	public long appliedTerm() {
		return this.state.store().view().appliedTerm();
	}

	@Override
	public EpochHistory history() {
		return this.acknowledged.get();
	}

	@Override
	public void save(Path directory) {
		this.storage.save(directory);
	}

	@Override
	public void verify(Path directory, long index) {
		EpochHistory received;
		try {
			received = new ReceivedState(directory, index).verify(this.state.format()::prepare);
		}
		catch (UnsupportedFormatException ex) {
			failed(ex);
			throw ex;
		}
		if (index > appliedIndex() && !received.continues(this.acknowledged.get())) {
			String problem = "the leader has sent a snapshot that lacks committed writes of this member";
			failed(MembershipException.ofOtherHistory(problem));
			throw new StorageException(problem, null);
		}
	}

	@Override
	public void onDamage(Consumer<String> listener) {
		this.storage.onDamage((damage) -> {
			if (hasOthers()) {
				listener.accept(damage);
			}
		});
	}

	/** Verifies a store that was found corrupt before the member rejoins its cluster. */
	void verifyAfterDamage() {
		if (hasOthers()) {
			this.storage.verifyAfterDamage();
		}
	}

	private boolean hasOthers() {
		return !this.state.membership().others().isEmpty();
	}

	@Override
	public void flush() {
		this.storage.flush();
	}

	@Override
	public Collection<Member> members() {
		return this.state.membership().members();
	}

	@Override
	public void handle(LeaderCall call, Message request, Completion response) {
		this.leaderCalls.handle(call, request, response);
	}

	@Override
	public boolean isRemoved(long memberId) {
		return this.state.membership().removed().contains(memberId) || this.state.membership().isAbandoned(memberId);
	}

	@Override
	public void failed(Throwable cause) {
		this.onFailure.accept(cause);
	}

}
