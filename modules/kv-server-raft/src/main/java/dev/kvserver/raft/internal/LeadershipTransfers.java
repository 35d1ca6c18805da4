package dev.kvserver.raft.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.google.protobuf.Empty;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;

/** Transfers of the leadership that are in progress. Thread-safe. */
final class LeadershipTransfers implements Agent {

	private final Node node;

	private final Leadership leadership;

	private final Clock clock;

	private final long timeoutNanos;

	/** Guarded by itself. */
	private final List<Transfer> waiting = new ArrayList<>();

	LeadershipTransfers(Node node, Leadership leadership, Clock clock, long timeoutNanos) {
		this.node = node;
		this.leadership = leadership;
		this.clock = clock;
		this.timeoutNanos = timeoutNanos;
	}

	void begin(long memberId, Completion response) {
		Status status = this.node.transferLeadershipTo(MemberNames.of(memberId));
		if (!status.isOk() && status.getRaftError() != RaftError.EBUSY) {
			response.failed(EtcdError.TIMEOUT_LEADER_TRANSFER.exception());
			return;
		}
		synchronized (this.waiting) {
			this.waiting.add(new Transfer(memberId, response, this.clock.nanoTime(), new AtomicBoolean(status.isOk())));
		}
		doWork();
	}

	/** SOFAJRaft refuses a transfer while it changes its configuration. */
	private void beginRefused() {
		List<Transfer> refused;
		synchronized (this.waiting) {
			refused = this.waiting.stream().filter((transfer) -> !transfer.begun.get()).toList();
		}
		for (Transfer transfer : refused) {
			if (this.node.transferLeadershipTo(MemberNames.of(transfer.memberId)).isOk()) {
				transfer.begun.set(true);
			}
		}
	}

	/** Also called when the leader has changed. */
	@Override
	public int doWork() {
		beginRefused();
		List<Transfer> ended = new ArrayList<>();
		long now = this.clock.nanoTime();
		synchronized (this.waiting) {
			this.waiting.removeIf((transfer) -> (transfer.memberId == this.leadership.leaderId()
					|| now - transfer.sinceNanos >= this.timeoutNanos) && ended.add(transfer));
		}
		for (Transfer transfer : ended) {
			if (transfer.memberId == this.leadership.leaderId()) {
				transfer.response.done(Empty.getDefaultInstance());
			}
			else {
				transfer.response.failed(EtcdError.TIMEOUT_LEADER_TRANSFER.exception());
			}
		}
		return 0;
	}

	/** Fails all transfers in progress. */
	@Override
	public void onClose() {
		List<Transfer> pending;
		synchronized (this.waiting) {
			pending = List.copyOf(this.waiting);
			this.waiting.clear();
		}
		pending.forEach((transfer) -> transfer.response.failed(EtcdError.STOPPED.exception()));
	}

	private record Transfer(long memberId, Completion response, long sinceNanos, AtomicBoolean begun) {
	}

}
