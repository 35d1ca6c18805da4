package dev.kvserver.client.transport;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import org.jspecify.annotations.Nullable;

/**
 * The token of a user. It is requested when it is first needed, and used until a server
 * rejects it.
 */
final class AuthTokens {

	/** Stands for no token, if authentication is not enabled on the server. */
	static final String NONE = "";

	private final Supplier<CompletableFuture<String>> login;

	private @Nullable CompletableFuture<String> current;

	AuthTokens(Supplier<CompletableFuture<String>> login) {
		this.login = login;
	}

	/** Returns the current token. Concurrent callers share one login. */
	CompletableFuture<String> get() {
		CompletableFuture<String> requested;
		synchronized (this) {
			CompletableFuture<String> known = this.current;
			if (known != null && !known.isCompletedExceptionally()) {
				return known;
			}
			requested = new CompletableFuture<>();
			this.current = requested;
		}
		return request(requested);
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private CompletableFuture<String> request(CompletableFuture<String> requested) {
		this.login.get().whenComplete((token, failure) -> {
			if (failure == null) {
				requested.complete(token);
			}
			else if (Futures.failedWith(failure, EtcdError.AUTH_NOT_ENABLED)) {
				requested.complete(NONE);
			}
			else {
				requested.completeExceptionally(Futures.unwrap(failure));
			}
		});
		return requested;
	}

	/**
	 * Discards a token that a server has rejected, so that the next caller receives
	 * another one.
	 */
	synchronized void rejected(String token) {
		CompletableFuture<String> known = this.current;
		if (known != null && known.isDone() && !known.isCompletedExceptionally() && known.join().equals(token)) {
			this.current = null;
		}
	}

}
