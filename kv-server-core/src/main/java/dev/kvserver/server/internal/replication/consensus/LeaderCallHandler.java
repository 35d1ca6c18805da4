package dev.kvserver.server.internal.replication.consensus;

import com.google.protobuf.Message;
import dev.kvserver.server.internal.replication.log.Completion;

/** Processes the calls that members send to the leader. */
@FunctionalInterface
public interface LeaderCallHandler {

	/**
	 * Processes a call. Any thread; does not block.
	 * @param call the kind of call
	 * @param request the request, whose type depends on {@code call}
	 * @param response receives the response, whose type depends on {@code call}, or an
	 * {@code EtcdException}
	 */
	void handle(LeaderCall call, Message request, Completion response);

}
