package dev.kvserver.server.internal.shared.extension;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerInterceptor;

/**
 * Limits how often each client address can fail the application's own authentication. A
 * per-user rate limit cannot do that, since the user is only known after authentication.
 * A call counts toward the limit from before its credentials are checked until they are
 * accepted, so concurrent guesses count, too. Above the limit, all calls from the address
 * are rejected without a check, regardless of their method. Otherwise, the response would
 * reveal whether a guess is right. Thread-safe.
 */
public interface KvLoginLimit {

	/**
	 * Returns the interceptor to run before the interceptors that check credentials.
	 * @return an interceptor that counts a call, or rejects it. A call that passes
	 * several of these interceptors is counted once
	 */
	KvServerInterceptor before();

	/**
	 * Returns the interceptor to run after the interceptors that check credentials. Those
	 * interceptors must propagate the gRPC context.
	 * @return an interceptor after which the call no longer counts
	 */
	KvServerInterceptor after();

	/**
	 * Returns the interceptor to use instead of {@link #after()} if a
	 * {@link KvAuthenticator} checks the credentials.
	 * @return an interceptor after which a call with a user no longer counts
	 */
	KvServerInterceptor afterAuthenticator();

}
