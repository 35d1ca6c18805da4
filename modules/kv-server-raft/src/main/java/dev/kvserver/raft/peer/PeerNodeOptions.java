package dev.kvserver.raft.peer;

import com.alipay.sofa.jraft.option.NodeOptions;

/**
 * The options of SOFAJRaft, extended by the connections to other members, which its
 * transport needs.
 */
public final class PeerNodeOptions extends NodeOptions {

	private final Peers peers;

	/**
	 * Creates options with SOFAJRaft's defaults.
	 * @param peers the connections to other members
	 */
	public PeerNodeOptions(Peers peers) {
		this.peers = peers;
	}

	Peers peers() {
		return this.peers;
	}

}
