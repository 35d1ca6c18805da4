package dev.kvserver.raft.internal;

import java.util.concurrent.ConcurrentLinkedQueue;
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

	/** The thread that removes a transfer responds to it. */
	private final ConcurrentLinkedQueue<Transfer> waiting = new ConcurrentLinkedQueue<>();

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
		this.waiting.add(new Transfer(memberId, response, this.clock.nanoTime(), new AtomicBoolean(status.isOk())));
		doWork();
	}

	/** Also called when the leader has changed. */
	@Override
	public int doWork() {
		for (Transfer transfer : this.waiting) {
			// SOFAJRaft refuses a transfer while it changes its configuration.
			if (!transfer.begun.get() && this.node.transferLeadershipTo(MemberNames.of(transfer.memberId)).isOk()) {
				transfer.begun.set(true);
			}
			if (transfer.memberId == this.leadership.leaderId() && this.waiting.remove(transfer)) {
				transfer.response.done(Empty.getDefaultInstance());
			}
			else if (this.clock.nanoTime() - transfer.sinceNanos >= this.timeoutNanos
					&& this.waiting.remove(transfer)) {
				transfer.response.failed(EtcdError.TIMEOUT_LEADER_TRANSFER.exception());
			}
		}
		return 0;
	}

	/** Fails all transfers in progress. */
	@Override
	public void onClose() {
		for (Transfer transfer = this.waiting.poll(); transfer != null; transfer = this.waiting.poll()) {
			transfer.response.failed(EtcdError.STOPPED.exception());
		}
	}

	private record Transfer(long memberId, Completion response, long sinceNanos, AtomicBoolean begun) {
	}

}
