package dev.kvserver.raft.internal.peer;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The two ways to open a call with another member.
 *
 * @param target where this member connects to; {@code null} if no address is known
 * @param inbound asks the other member to connect instead
 * @param timeout how long the other member may take
 * @param blocking runs blocking work without a limit of threads
 * @param failures receives the reason if this member cannot connect; must not block
 */
record PeerRoute(PeerSocket.@Nullable Target target, InboundConnections inbound, PeerTimeout timeout, Executor blocking,
		Consumer<Status> failures) {

	static final String NO_ADDRESS = "its address is not known";

	static final String NO_RESPONSE = "there was no response in time";

	boolean isSecure() {
		return this.target != null && PeerCredentials.isSecure(this.target.url());
	}

}
