package dev.kvserver.client.transport;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * Holds a user's authentication token. The token is requested when it is first needed,
 * and used until a server rejects it.
 */
final class AuthTokens {

	/** The placeholder token for a server that has authentication disabled. */
	static final String NONE = "";

	static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

	/**
	 * The header that tells a member to fail the call immediately if there is no leader,
	 * instead of waiting for one.
	 */
	static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

	private final Supplier<CompletableFuture<String>> login;

	private @Nullable CompletableFuture<String> current;

	AuthTokens(Supplier<CompletableFuture<String>> login) {
		this.login = login;
	}

	/** Returns the headers for a call that uses the given token. */
	static Metadata headers(String token) {
		Metadata headers = new Metadata();
		headers.put(HAS_LEADER, "true");
		if (!token.isEmpty()) {
			headers.put(TOKEN, token);
		}
		return headers;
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
		Futures.onDone(this.login.get(), (token, failure) -> {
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
