package dev.kvserver.raft.internal.peer;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

/** What a voting member with data answers while it does not lead. */
public interface Following extends PeerRequests.Leading {

	@Override
	default boolean hasData() {
		return true;
	}

	@Override
	default boolean isLeading() {
		return false;
	}

	@Override
	default boolean mayConfirmReads() {
		return true;
	}

	@Override
	default boolean mayLead(RequestVoteRequest candidate) {
		return false;
	}

}
