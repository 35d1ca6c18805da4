package dev.kvserver.spring.session.generated;

/** The vocabulary of the programs. */
enum Op {

	// These configure the listeners for the whole program, wherever they stand.
	HEAR_SESSIONS, HEAR_ATTRIBUTES, HEAR_IDS, LISTENER_SETS_ATTRIBUTE, LISTENER_SETS_TIMEOUT, LISTENER_CLEANS_UP,
	LISTENER_KEEPS, LISTENER_FAILS,

	// These use the request.
	CREATE, FIND, CHANGE_ID, REQUESTED_ID, KEEP,

	/** Uses the session that the request has used last, even if it has ended. */
	USE_AGAIN,

	// These use a session, which they create if necessary.
	SET, SET_BOUND, SET_NULL, SET_AGAIN, CHANGE_IN_PLACE, GET, REMOVE, NAMES, NULL_NAME, TIMEOUT, NO_TIMEOUT,
	ZERO_TIMEOUT, DESCRIBE, ACCESSOR, INVALIDATE,

	// These use the response.
	WRITE_LITTLE, WRITE_MUCH, FLUSH, CLOSE, REDIRECT, REDIRECT_WITH_STATUS,

	// The following steps run in the target, up to a RETURN.
	FORWARD, FORWARD_BY_NAME, INCLUDE, RETURN,

	// The following steps run in the error page.
	SEND_ERROR, THROW,

	// The following steps run on another thread, which completes the request.
	START_ASYNC, START_ASYNC_WITH_WRAPPERS,

	/** After a start, the following steps run in another dispatch. */
	DISPATCH;

	boolean usesOnlyASession() {
		return compareTo(SET) >= 0 && compareTo(INVALIDATE) <= 0;
	}

}
