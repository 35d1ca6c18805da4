package dev.kvserver.client.internal.budget;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.CallFailures;
import io.grpc.Status;

/** An entry was not written, to protect the store. A web request gets 503. */
public final class OverBudgetException extends KvException {

	private static final long serialVersionUID = 1L;

	public OverBudgetException(String message) {
		super(Status.Code.UNAVAILABLE, message, null);
	}

	/**
	 * Whether a write failed because its budget, its prefix or the whole store has no
	 * room.
	 */
	public static boolean isOutOfSpace(Throwable failure) {
		return Futures.unwrap(failure) instanceof OverBudgetException || CallFailures.isFull(failure);
	}

	@Override
	public boolean isOutcomeUnknown() {
		return false;
	}

}
