package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.extension.KvHttpResponse;

/**
 * A response that may take long, and is not needed if the client disconnects.
 */
public final class PendingReply extends CompletableFuture<KvHttpResponse> {

	private final Runnable onAbandoned;

	private final boolean finite;

	/**
	 * Creates a response that is completed later.
	 * @param onAbandoned called on an event loop when the client has disconnected,
	 * possibly more than once
	 * @param finite whether a client that has only half-closed still gets the response
	 */
	public PendingReply(Runnable onAbandoned, boolean finite) {
		this.onAbandoned = onAbandoned;
		this.finite = finite;
	}

	boolean isFinite() {
		return this.finite;
	}

	void abandon() {
		this.onAbandoned.run();
	}

}
