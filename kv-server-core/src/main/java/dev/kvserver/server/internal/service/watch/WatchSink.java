package dev.kvserver.server.internal.service.watch;

import org.jspecify.annotations.Nullable;

/**
 * Receives the responses of one stream, so that the loop does not depend on gRPC. All
 * methods are called on the loop's thread and must not block.
 */
public interface WatchSink {

	/**
	 * Whether the sink accepts more responses. After {@code false}, the loop sends
	 * nothing until {@link WatchStream#ready()} is called.
	 * @return {@code false} while enough responses are queued
	 */
	boolean isReady();

	/**
	 * Whether the client has received nearly everything. If so, a small event may be sent
	 * even though the sink is not ready, since the sink is only waiting for memory that
	 * other clients use.
	 * @return {@code true} if the sink knows that the client has received nearly
	 * everything
	 */
	default boolean isDrained() {
		return false;
	}

	/**
	 * Whether the client resumes a watcher at the revision of its {@code created}
	 * response, even if the client has asked for an earlier start revision.
	 * @return {@code true} if the revision in the {@code created} response must not be
	 * above the start revision
	 */
	default boolean resumesAtCreation() {
		return false;
	}

	/**
	 * Sends responses in order.
	 * @param batch at least one response; only valid during the call
	 */
	void send(ResponseBatch batch);

	/**
	 * Returns the sink for responses that are too large to be in memory at once.
	 * @return {@code null} if the transport only takes complete messages
	 */
	default @Nullable PartSink parts() {
		return null;
	}

	/**
	 * Called after requests were handled, so that the sink may accept new ones.
	 * @param requests the number of requests, above 0
	 */
	void handled(int requests);

	/** Called before the stream ends because its caller has to log in. */
	default void loginRequired() {
		// By default, the client gets the same error as when the server stops.
	}

	/**
	 * Called once when the stream has ended, because the client has left or the server
	 * stops. Nothing is sent afterwards.
	 */
	void ended();

	/**
	 * The address of the client.
	 * @return the address; empty for the application that embeds the server
	 */
	default String client() {
		return "";
	}

	/**
	 * Accounts for the memory of watchers and pending requests. May be called on any
	 * thread.
	 * @param bytes the additional memory, negative if some was released
	 */
	default void keep(long bytes) {
		// Only the memory of remote clients is counted.
	}

}
