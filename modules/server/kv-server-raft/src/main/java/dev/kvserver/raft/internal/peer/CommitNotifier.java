package dev.kvserver.raft.internal.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import dev.kvserver.server.internal.replication.consensus.PendingProposals;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.storage.MemberIdentity;

/**
 * Sends the committed index of the leader to the other members. The next entries and
 * heartbeats contain it, too. A separate notice is only sent if the member's clients are
 * waiting, or if no entries follow soon.
 */
final class CommitNotifier {

	/** How long a commit notice is delayed in case further entries follow. */
	private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	/** The maximum delay, which is reached during a long series of writes. */
	private static final long MAX_DELAY_NANOS = 8 * DELAY_NANOS;

	private final MemberIdentity self;

	private final ScheduledExecutorService thread;

	private final Map<Long, PeerLink> links;

	private final long heartbeatNanos;

	/** The last entry that this member has applied as the leader. */
	private volatile Committed last = new Committed(0, 0, 0);

	private final AtomicBoolean scheduled = new AtomicBoolean();

	private volatile long appendedNanos;

	private volatile long delayNanos = DELAY_NANOS;

	/**
	 * Creates the notifier.
	 * @param self the identity of this member
	 * @param thread sends notices later
	 * @param links the connections by the ids of the members
	 * @param heartbeatNanos the time between two heartbeats
	 */
	CommitNotifier(MemberIdentity self, ScheduledExecutorService thread, Map<Long, PeerLink> links,
			long heartbeatNanos) {
		this.self = self;
		this.thread = thread;
		this.links = links;
		this.heartbeatNanos = heartbeatNanos;
	}

	/** Called by the leader for a batch of committed entries. */
	void committed(List<LogEntry> entries) {
		LogEntry end = entries.get(entries.size() - 1);
		this.last = new Committed(end.index(), end.term(), System.nanoTime());
		this.links.forEach((id, link) -> {
			if (hasProposed(id, entries)) {
				link.awaiting(end.index());
			}
		});
		send(PeerLink::isAwaiting);
	}

	/** Whether a follower has proposed an entry. Local proposals have a completion. */
	private static boolean hasProposed(long memberId, List<LogEntry> entries) {
		for (LogEntry entry : entries) {
			if (entry.completion() == null
					&& PendingProposals.isProposedBy(entry.request().getHeader().getID(), memberId)) {
				return true;
			}
		}
		return false;
	}

	/** Called when a member has appended entries. Any thread. */
	void appended() {
		this.appendedNanos = System.nanoTime();
		send(PeerLink::isAwaiting);
		schedule();
	}

	@SuppressWarnings("FutureReturnValueIgnored") // cannot fail
	private void schedule() {
		if (this.scheduled.compareAndSet(false, true)) {
			this.thread.schedule(this::sendLate, this.delayNanos, TimeUnit.NANOSECONDS);
		}
	}

	/**
	 * Sends the commit index once no more entries follow. Under load, the entries carry
	 * it, so this check backs off to save CPU time.
	 */
	private void sendLate() {
		this.scheduled.set(false);
		long now = System.nanoTime();
		boolean followed = now - this.last.nanos < DELAY_NANOS;
		this.delayNanos = followed ? Math.min(2 * this.delayNanos, MAX_DELAY_NANOS) : DELAY_NANOS;
		if ((followed || !send((any) -> true)) && now - this.appendedNanos < this.heartbeatNanos) {
			schedule();
		}
	}

	/**
	 * Returns whether each of the chosen members knows that all of its entries are
	 * committed.
	 */
	private boolean send(Predicate<PeerLink> chosen) {
		Committed now = this.last;
		boolean complete = true;
		for (PeerLink link : this.links.values()) {
			complete &= !chosen.test(link) || link.sendCommit(now.term, now.index, () -> notice(now));
		}
		return complete;
	}

	private AppendEntriesRequest notice(Committed entry) {
		return AppendEntriesRequest.newBuilder()
			.setGroupId(MemberNames.group(this.self.clusterId()))
			.setServerId(MemberNames.of(this.self.memberId()).toString())
			.setPeerId("")
			.setTerm(entry.term)
			.setPrevLogIndex(entry.index)
			.setPrevLogTerm(entry.term)
			.setCommittedIndex(entry.index)
			.build();
	}

	private record Committed(long index, long term, long nanos) {
	}

}
