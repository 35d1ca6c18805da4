package dev.kvserver.raft.internal;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;

/**
 * Accesses the Raft node's private fields to work around SOFAJRaft bugs, see
 * docs/contribute/sofajraft.md. No other class uses reflection. All fields are resolved
 * before the node starts, and can be used when it has started.
 */
final class JRaftFields {

	/** The version of SOFAJRaft for which the workarounds were checked. */
	static final String VERSION = "1.4.1";

	private final VarHandle electionTimer = resolve(NodeImpl.class, "electionTimer", RepeatedTimer.class);

	private final VarHandle lastLeaderTimestamp = resolve(NodeImpl.class, "lastLeaderTimestamp", long.class);

	private final VarHandle ballotBox = resolve(NodeImpl.class, "ballotBox", BallotBox.class);

	private final VarHandle lastCommittedIndex = resolve(BallotBox.class, "lastCommittedIndex", long.class);

	private final NodeImpl node;

	/**
	 * Resolves the fields.
	 * @throws IllegalStateException if one is missing or has another type
	 */
	JRaftFields(NodeImpl node) {
		this.node = node;
	}

	static VarHandle resolve(Class<?> owner, String name, Class<?> type) {
		try {
			return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
		}
		catch (ReflectiveOperationException ex) {
			throw new IllegalStateException("%s has no accessible field '%s %s' (expected: SOFAJRaft %s)"
				.formatted(owner.getName(), type.getSimpleName(), name, VERSION), ex);
		}
	}

	/** The timer that checks whether the leader is lost. */
	RepeatedTimer electionTimer() {
		return (RepeatedTimer) this.electionTimer.get(this.node);
	}

	/** When the node has last seen a leader, by its monotonic clock. */
	long lastLeaderMillis() {
		return (long) this.lastLeaderTimestamp.getVolatile(this.node);
	}

	void setLastLeaderMillis(long millis) {
		this.lastLeaderTimestamp.setVolatile(this.node, millis);
	}

	/** Must only be called before the node receives requests. */
	void setCommittedIndex(long index) {
		this.lastCommittedIndex.set((BallotBox) this.ballotBox.get(this.node), index);
	}

}
