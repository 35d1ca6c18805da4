package dev.kvserver.server.internal.replication.log;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

/**
 * Accepts requests that are to be logged and applied.
 */
public interface Proposer {

	/**
	 * Proposes a request. Any thread; never blocks. If the request is rejected,
	 * {@code completion} fails before this method returns: with {@code TOO_MANY_REQUESTS}
	 * if pending requests take too much memory, {@code REQUEST_TOO_LARGE} if the encoded
	 * request exceeds the limit, or {@code STOPPED} if the server is stopping or its log
	 * has failed.
	 * @param request the request, which the service has validated
	 * @param completion receives the outcome
	 */
	void propose(InternalRaftRequest request, Completion completion);

}
