package dev.kvserver.raft.internal.member;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.PeerOptions;

/**
 * Periodically sends a hash of this member's data to the leader, which compares it with
 * its own hash. Computing the hash blocks the thread.
 */
public final class CorruptionCheck implements Agent {

	private final Consensus consensus;

	private final MvccStore store;

	private final long memberId;

	private final Clock clock;

	private final long intervalNanos;

	/** Whether a check is due as soon as there is a leader. */
	private boolean initial;

	private long lastNanos;

	public CorruptionCheck(PeerOptions options, Consensus consensus, MvccStore store, long memberId, Clock clock) {
		this.consensus = consensus;
		this.store = store;
		this.memberId = memberId;
		this.clock = clock;
		this.intervalNanos = options.corruptCheckInterval().toNanos();
		this.initial = options.initialCorruptCheck();
		this.lastNanos = clock.nanoTime();
	}

	public static boolean isEnabled(PeerOptions options) {
		return options.initialCorruptCheck() || !options.corruptCheckInterval().isZero();
	}

	@Override
	public int doWork() {
		boolean due = this.initial
				|| (this.intervalNanos > 0 && this.clock.nanoTime() - this.lastNanos >= this.intervalNanos);
		if (!due || !this.consensus.leadership().hasLeader()) {
			return 0;
		}
		this.initial = false;
		this.lastNanos = this.clock.nanoTime();
		if (!this.consensus.leadership().isLeading()) {
			KvHash hash = this.store.computeHash(0);
			this.consensus.callLeader(LeaderCall.COMPARE_HASH,
					HashKVResponse.newBuilder()
						.setHeader(ResponseHeader.newBuilder().setMemberId(this.memberId))
						.setHash(hash.hash())
						.setHashRevision(hash.revision())
						.setCompactRevision(hash.compactRevision())
						.build(),
					new FutureCompletion<>(EmptyResponse.class));
		}
		return 1;
	}

	/** Without a leader, the thread sleeps until there is one. */
	@Override
	public long idleNanos() {
		return (this.intervalNanos > 0 && this.consensus.leadership().hasLeader())
				? Math.max(1, this.lastNanos + this.intervalNanos - this.clock.nanoTime()) : Long.MAX_VALUE;
	}

}
