package dev.kvserver.server.internal.shared.extension;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvServerInterceptor;

/**
 * Limits how often each address can fail at the application's own authentication. A rate
 * limit for users cannot do that, since it needs the result. A call counts from before
 * its credentials are checked until they are accepted, so concurrent guesses count, too.
 * Above the limit, all calls of the address are refused without a check, whatever their
 * method: otherwise the response would tell whether a guess is right. Thread-safe.
 */
public interface KvLoginLimit {

	/**
	 * Returns the interceptor that precedes those that check credentials.
	 * @return an interceptor that counts a call, or refuses it. A call that passes
	 * several of them is counted once
	 */
	KvServerInterceptor before();

	/**
	 * Returns the interceptor that follows those that check credentials, which must
	 * propagate the gRPC context.
	 * @return an interceptor after which the call no longer counts
	 */
	KvServerInterceptor after();

	/**
	 * Returns what takes the place of {@link #after()} if a {@link KvAuthenticator}
	 * checks the credentials.
	 * @return an interceptor after which a call with a user no longer counts
	 */
	KvServerInterceptor afterAuthenticator();

}
