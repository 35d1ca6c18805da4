package dev.kvserver.raft;

import java.lang.reflect.Field;

import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;

/**
 * If there is only one voting member, SOFAJRaft starts with its whole log marked as
 * committed, but does not apply it before a later entry is committed. The voting member
 * appends such an entry when it becomes the leader. Any other member would ignore the
 * committed index of the leader until the next write.
 */
final class CommittedIndexFix {

	private static final Field BALLOTS = JRaftFields.of(NodeImpl.class, "ballotBox");

	private static final Field COMMITTED = JRaftFields.of(BallotBox.class, "lastCommittedIndex");

	private CommittedIndexFix() {
	}

	/**
	 * Makes a member without a vote start with the index of its snapshot, as it does in
	 * larger clusters. Nothing else changes the index meanwhile, since such a member
	 * cannot lead.
	 * @param node a node that has started, and has not received requests yet
	 */
	static void apply(NodeImpl node) {
		if (node.getCurrentConf().contains(node.getServerId())) {
			return;
		}
		try {
			COMMITTED.setLong(BALLOTS.get(node), node.getLastAppliedLogIndex());
		}
		catch (IllegalAccessException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
