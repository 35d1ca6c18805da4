package dev.kvserver.raft.internal;

import java.lang.reflect.Field;

import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;

import static java.util.Objects.requireNonNull;

/**
 * Accesses the Raft node's private fields to work around SOFAJRaft bugs, see
 * docs/contribute/sofajraft.md. No other class uses reflection. All fields are resolved
 * before the node starts, and can be used when it has started.
 */
final class JRaftFields {

	/** The version of SOFAJRaft for which the workarounds were checked. */
	static final String VERSION = "1.4.1";

	private final Field electionTimer = resolve(NodeImpl.class, "electionTimer", RepeatedTimer.class);

	private final Field lastLeaderTimestamp = resolve(NodeImpl.class, "lastLeaderTimestamp", long.class);

	private final Field ballotBox = resolve(NodeImpl.class, "ballotBox", BallotBox.class);

	private final Field lastCommittedIndex = resolve(BallotBox.class, "lastCommittedIndex", long.class);

	private final NodeImpl node;

	/**
	 * Resolves the fields.
	 * @throws IllegalStateException if one is missing or has another type
	 */
	JRaftFields(NodeImpl node) {
		this.node = node;
	}

	static Field resolve(Class<?> owner, String name, Class<?> type) {
		for (Field field : owner.getDeclaredFields()) {
			if (field.getName().equals(name) && field.getType() == type && field.trySetAccessible()) {
				return field;
			}
		}
		throw new IllegalStateException("%s has no accessible field '%s %s' (expected: SOFAJRaft %s)"
			.formatted(owner.getName(), type.getSimpleName(), name, VERSION));
	}

	/** The timer that checks whether the leader is lost. */
	RepeatedTimer electionTimer() {
		return (RepeatedTimer) get(this.electionTimer, this.node);
	}

	/** When the node has last seen a leader, by its monotonic clock. */
	long lastLeaderMillis() {
		return (long) get(this.lastLeaderTimestamp, this.node);
	}

	void setLastLeaderMillis(long millis) {
		set(this.lastLeaderTimestamp, this.node, millis);
	}

	/** Must only be called before the node receives requests. */
	void setCommittedIndex(long index) {
		set(this.lastCommittedIndex, get(this.ballotBox, this.node), index);
	}

	private static Object get(Field field, Object owner) {
		try {
			return requireNonNull(field.get(owner), field.getName());
		}
		catch (IllegalAccessException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private static void set(Field field, Object owner, long value) {
		try {
			field.setLong(owner, value);
		}
		catch (IllegalAccessException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
