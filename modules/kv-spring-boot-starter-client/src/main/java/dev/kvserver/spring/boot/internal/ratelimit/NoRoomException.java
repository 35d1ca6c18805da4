package dev.kvserver.spring.boot.internal.ratelimit;

import io.grpc.Status;

import dev.kvserver.api.KvException;

/** A bucket was not written, to protect the store. A web request gets 503. */
final class NoRoomException extends KvException {

	private static final long serialVersionUID = 1L;

	NoRoomException(String message) {
		super(Status.Code.UNAVAILABLE, message, null);
	}

	@Override
	public boolean isOutcomeUnknown() {
		return false;
	}

}
