package dev.kvserver.server.extension;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * Determines the user of a call, for applications with their own tokens or certificates.
 * Users, roles and permissions are still those of the server. While authentication is
 * disabled, every caller can use all keys, whatever the authenticator returns or throws.
 * <p>
 * Do not trust metadata in which a proxy passes the name of the user. The JSON gateway
 * passes the header {@code Grpc-Metadata-X-User} as {@code x-user}, as in etcd. If a
 * proxy only removes {@code X-User}, any client can choose a name.
 */
@FunctionalInterface
public interface KvAuthenticator {

	/**
	 * Returns the user of a call. Called after all interceptors, on the threads of
	 * {@link KvServerInterceptor}s, and may block. A rate limit per user and the audit
	 * log of a refused call ask for the user as well. If it throws an exception, the call
	 * fails with {@code etcdserver: invalid auth token}.
	 * @param call the call; its attributes describe the connection
	 * @param headers the metadata of the call; for the JSON gateway, the headers that it
	 * passes on
	 * @return the name of the user; {@code null} to use the token or certificate as etcd
	 * does. Throw an exception for wrong credentials, so that they count as a guess even
	 * if the call also has a valid token. If there is no such user, the caller has no
	 * permissions
	 */
	@Nullable String user(ServerCall<?, ?> call, Metadata headers);

}
