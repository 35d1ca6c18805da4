package dev.kvserver.raft;

import java.lang.reflect.Field;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.Utils;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * Works around cases in which the engine detects the loss of its leader late or never.
 * This needs access to private fields of the engine.
 */
final class ElectionTimerFix implements Agent {

	private final NodeImpl engine;

	private final int checkMillis;

	private final Field lastSeen = EngineFields.of(NodeImpl.class, "lastLeaderTimestamp");

	private final Field timer = EngineFields.of(NodeImpl.class, "electionTimer");

	/**
	 * Creates it.
	 * @param engine the engine
	 * @param checkMillis the shortest time between two checks of the leader
	 */
	ElectionTimerFix(NodeImpl engine, int checkMillis) {
		this.engine = engine;
		this.checkMillis = checkMillis;
	}

	/**
	 * Starts the election timer. The engine does not start it for learners, which may be
	 * promoted later and then have to elect a leader, too. It would also only check once
	 * per election timeout whether there was a heartbeat within the last one, and thus
	 * need up to three of them to detect the loss of the leader.
	 */
	void start() {
		try {
			RepeatedTimer elections = (RepeatedTimer) this.timer.get(this.engine);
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
		if (this.lastSeen.getLong(this.engine) > now && !this.engine.isLeader(false)) {
			this.lastSeen.setLong(this.engine, now);
		}
		return 0;
	}

}
