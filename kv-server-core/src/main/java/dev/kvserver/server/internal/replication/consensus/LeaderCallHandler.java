package dev.kvserver.server.internal.replication.consensus;

import com.google.protobuf.Message;
import dev.kvserver.server.internal.replication.log.Completion;

/** Processes calls of members on the leader. */
@FunctionalInterface
public interface LeaderCallHandler {

	/**
	 * Processes a call. Any thread; does not block.
	 * @param call the kind of call
	 * @param request the request, of the type of the call
	 * @param response receives the response, of the type of the call, or an
	 * {@code EtcdException}
	 */
	void handle(LeaderCall call, Message request, Completion response);

}
