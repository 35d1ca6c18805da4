package dev.kvserver.raft.internal.peer;

import com.alipay.sofa.jraft.option.RaftOptions;

/** The options of SOFAJRaft that grow with the delay of the network. Thread-safe. */
public final class PeerRaftOptions extends RaftOptions {

	private static final int MAX_MORE_MESSAGES = 112;

	private final Peers peers;

	/**
	 * Creates the default options.
	 * @param peers the connections, which measure the delay
	 */
	public PeerRaftOptions(Peers peers) {
		this.peers = peers;
	}

	/**
	 * Adds the round-trip time, since members that start an election within one round
	 * trip of each other split the vote.
	 */
	@Override
	public int getMaxElectionDelayMs() {
		return super.getMaxElectionDelayMs() + this.peers.roundTripMillis();
	}

	/**
	 * Allows one more in-flight message per millisecond of round-trip time, as far as the
	 * memory limit permits. SOFAJRaft exceeds this number by one.
	 */
	@Override
	public int getMaxReplicatorInflightMsgs() {
		int wanted = super.getMaxReplicatorInflightMsgs() + Math.min(this.peers.roundTripMillis(), MAX_MORE_MESSAGES);
		return (int) Math.max(1, Math.min(wanted, this.peers.messagesThatFit() - 1));
	}

}
