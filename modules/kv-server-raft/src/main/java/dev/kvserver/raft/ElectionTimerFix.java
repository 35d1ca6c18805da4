package dev.kvserver.raft;

import java.lang.reflect.Field;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.Utils;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * Works around cases in which SOFAJRaft detects the loss of its leader late or never.
 * This needs access to private fields of SOFAJRaft.
 */
final class ElectionTimerFix implements Agent {

	private final NodeImpl node;

	private final int checkMillis;

	private final Field lastSeen = JRaftFields.of(NodeImpl.class, "lastLeaderTimestamp");

	private final Field timer = JRaftFields.of(NodeImpl.class, "electionTimer");

	/**
	 * Creates it.
	 * @param node the Raft node
	 * @param checkMillis the shortest time between two checks of the leader
	 */
	ElectionTimerFix(NodeImpl node, int checkMillis) {
		this.node = node;
		this.checkMillis = checkMillis;
	}

	/**
	 * Starts the election timer. SOFAJRaft does not start it for learners, which may be
	 * promoted later and then have to elect a leader, too. It would also only check once
	 * per election timeout whether there was a heartbeat within the last one, and thus
	 * need up to three of them to detect the loss of the leader.
	 */
	void start() {
		try {
			RepeatedTimer elections = (RepeatedTimer) this.timer.get(this.node);
			elections.reset(this.checkMillis);
			elections.start();
		}
		catch (IllegalAccessException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * A single member that loses the second one while that is joining sets the time at
	 * which it has last seen a leader to the maximum, and would never start an election.
	 * This resets the time.
	 */
	@Override
	public int doWork() throws IllegalAccessException {
		long now = Utils.monotonicMs();
		if (this.lastSeen.getLong(this.node) > now && !this.node.isLeader(false)) {
			this.lastSeen.setLong(this.node, now);
		}
		return 0;
	}

}
