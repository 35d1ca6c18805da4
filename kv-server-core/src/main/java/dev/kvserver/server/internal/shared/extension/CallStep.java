package dev.kvserver.server.internal.shared.extension;

/** The steps of a call in which an interceptor can block. */
public enum CallStep {

	/** The call starts, which is when {@code interceptCall} runs. */
	START,

	/** The listener receives a request, or the end of the requests. */
	REQUESTS,

	/**
	 * The service responds. It can do so in any other step, so an interceptor that blocks
	 * here needs the pool for all events of the call.
	 */
	RESPONSES

}
