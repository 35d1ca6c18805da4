package dev.kvserver.client.internal.encryption;

import java.util.concurrent.CompletableFuture;

/**
 * Decides once whether the secrets of a client are the right ones for its store. The
 * first call of any method begins that decision. Thread-safe.
 */
public interface SecretGate {

	/**
	 * Returns the decision without blocking. It fails if the secrets are rejected or the
	 * client is closed, and has no timeout. Callers must not complete or cancel it.
	 */
	CompletableFuture<?> verdict();

	/** Waits a few seconds for the decision. Only throws if the secrets are rejected. */
	void prepare();

	/** Returns the decision with the timeout of a request. Does not block. */
	CompletableFuture<?> verdictInTime();

}
