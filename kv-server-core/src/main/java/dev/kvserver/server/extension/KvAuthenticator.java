package dev.kvserver.server.extension;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * Determines which user is making a call. Intended for applications that have their own
 * tokens or certificates. The server still manages the users, roles and permissions.
 * While authentication is disabled, every caller can use all keys, whatever the
 * authenticator returns or throws.
 * <p>
 * While a stream of watches, lease renewals or election updates is open, the
 * authenticator is asked again from time to time, with the stream's original metadata.
 * The stream ends with UNAVAILABLE if the answer differs, or if the authenticator throws
 * a {@link SecurityException}. Any other exception could also mean an outage. It only
 * ends the stream after five minutes and three failures in a row, and only if the
 * authenticator has accepted another caller in the meantime. A
 * {@link dev.kvserver.api.KvException} with the code UNAVAILABLE never ends a stream.
 * <p>
 * Do not trust metadata in which a proxy passes the name of the user. The JSON gateway
 * passes the header {@code Grpc-Metadata-X-User} as {@code x-user}, as in etcd. So if a
 * proxy removes only the header {@code X-User}, any client can still choose its own user
 * name.
 */
@FunctionalInterface
public interface KvAuthenticator {

	/**
	 * Returns the user who is making a call. Called after all interceptors, on the
	 * threads of {@link KvServerInterceptor}s, and may block. A per-user rate limit also
	 * calls this method, and so does the audit log when it records a rejected call. If
	 * this method throws an exception, the call fails with
	 * {@code etcdserver: invalid auth token}.
	 * @param call the call; its attributes describe the connection
	 * @param headers the metadata of the call; for the JSON gateway, the HTTP headers
	 * that the gateway passes on
	 * @return the name of the user; {@code null} to use the token or certificate as etcd
	 * does. If the credentials are wrong, throw a {@link SecurityException} instead. The
	 * attempt then counts toward the limit on failed attempts, even if the call also has
	 * a valid token. If the server has no user with the returned name, the caller has no
	 * permissions
	 */
	@Nullable String user(ServerCall<?, ?> call, Metadata headers);

}
