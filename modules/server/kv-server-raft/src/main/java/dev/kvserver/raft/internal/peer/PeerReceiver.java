package dev.kvserver.raft.internal.peer;

import java.util.function.Consumer;
import java.util.function.LongPredicate;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.Empty;

/**
 * The handlers for requests of other members.
 */
public final class PeerReceiver {

	private static final ErrorResponse ONE_WAY = PeerRequests
		.error(new Status(RaftError.EHOSTDOWN, "this member cannot send requests to the sender"));

	/** Whether the member with an id was removed from the cluster. */
	private final LongPredicate removed;

	/** Processes messages. */
	private final PeerRequests requests;

	/** Sends the whole state; may block. */
	private final Consumer<SnapshotSink> snapshots;

	/** The connections of this member to the others. */
	private final Peers peers;

	public PeerReceiver(LongPredicate removed, PeerRequests requests, Consumer<SnapshotSink> snapshots, Peers peers) {
		this.removed = removed;
		this.requests = requests;
		this.snapshots = snapshots;
		this.peers = peers;
	}

	LongPredicate removed() {
		return this.removed;
	}

	PeerRequests requests() {
		return this.requests;
	}

	Consumer<SnapshotSink> snapshots() {
		return this.snapshots;
	}

	Peers peers() {
		return this.peers;
	}

	/**
	 * Processes a message. This member neither votes for nor follows a member to which it
	 * cannot send requests, so that a leader that cannot serve a majority loses its
	 * leadership.
	 */
	void handle(long sender, byte[] message, PeerReplies replies) {
		MessageKind kind = PeerMessage.kind(message);
		boolean leads = kind == MessageKind.APPEND || kind == MessageKind.VOTE || kind == MessageKind.COMMITTED;
		if (kind == MessageKind.PROBE) {
			replies.send(MessageKind.RESPONSE, PeerMessage.id(message), Empty.getDefaultInstance());
		}
		else if (leads && this.peers.link(sender).inbound().isOneWay()) {
			replies.send(MessageKind.ERROR, PeerMessage.id(message), ONE_WAY);
		}
		else {
			this.requests.handle(message, replies);
		}
	}

}
