package dev.kvserver.raft.internal.peer;

import java.util.function.Function;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * The options of SOFAJRaft, extended by the connections to other members, which its
 * transport needs.
 */
public final class PeerNodeOptions extends NodeOptions {

	private final Peers peers;

	private Function<Message, @Nullable Message> outgoing = (request) -> request;

	private final JRaftFilter filter = new JRaftFilter();

	/**
	 * Creates options with SOFAJRaft's defaults.
	 * @param peers the connections to other members
	 */
	public PeerNodeOptions(Peers peers) {
		this.peers = peers;
	}

	/**
	 * Sets the function that prepares each request before it is sent.
	 * @param value returns the request to send, or {@code null} to drop it; must not
	 * block
	 */
	public void setOutgoing(Function<Message, @Nullable Message> value) {
		this.outgoing = value;
	}

	@Nullable Message outgoing(Message request) {
		return this.outgoing.apply(request);
	}

	/**
	 * Returns the filter for the requests of the node.
	 * @return the filter
	 */
	public JRaftFilter filter() {
		return this.filter;
	}

	Peers peers() {
		return this.peers;
	}

	/**
	 * Returns the time after which a leader steps down if no majority responds. SOFAJRaft
	 * measures from when the last acknowledged heartbeat was sent, which is up to two
	 * round trips ago, so that time is added. Reads do not rely on this timeout.
	 */
	@Override
	public int getLeaderLeaseTimeoutMs() {
		return Math.min(super.getLeaderLeaseTimeoutMs() + 2 * this.peers.roundTripMillis(), 2 * getElectionTimeoutMs());
	}

}
