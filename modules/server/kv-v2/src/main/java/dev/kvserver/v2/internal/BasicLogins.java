package dev.kvserver.v2.internal;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.util.concurrent.UncheckedExecutionException;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.server.internal.shared.extension.ServiceCalls;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges Basic credentials for tokens, and keeps these, since a login takes long. The
 * server rejects a token after a change of the password. Thread-safe.
 */
final class BasicLogins {

	private static final String BASIC = "Basic ";

	private final Cache<HashCode, String> tokens = CacheBuilder.newBuilder().maximumSize(10_000).build();

	/** The credentials that an address has last sent for a name. */
	private final Cache<HashCode, HashCode> lastSent = CacheBuilder.newBuilder().maximumSize(10_000).build();

	/** Limits concurrent logins, so that wrong passwords cannot occupy all threads. */
	private final Semaphore running = new Semaphore(32);

	/** Reads the header Authorization. Returns {@code null} for other kinds. */
	static @Nullable AuthenticateRequest credentials(String header) {
		if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
			return null;
		}
		try {
			String[] parts = new String(Base64.getDecoder().decode(header.substring(BASIC.length())),
					StandardCharsets.UTF_8)
				.split(":", 2);
			return (parts.length == 2)
					? AuthenticateRequest.newBuilder().setName(parts[0]).setPassword(parts[1]).build() : null;
		}
		catch (IllegalArgumentException ex) {
			return null;
		}
	}

	/**
	 * Returns the cached token, empty for none. After a different password, or from
	 * another address, a new login is required. Otherwise, a correct guess would succeed
	 * while the rate limit rejects logins.
	 */
	String token(AuthenticateRequest credentials, String address) {
		HashCode sent = hash(credentials, address);
		HashCode name = hash(credentials.toBuilder().clearPassword().build(), address);
		if (!sent.equals(this.lastSent.asMap().put(name, sent))) {
			this.tokens.invalidate(sent);
		}
		return this.tokens.asMap().getOrDefault(sent, "");
	}

	/** Replaces a token. Concurrent requests with the same credentials share a login. */
	String renew(AuthenticateRequest credentials, String address, String rejected, ServiceCalls calls) {
		this.tokens.asMap().remove(hash(credentials, address), rejected);
		try {
			return this.tokens.get(hash(credentials, address), () -> logIn(credentials, calls));
		}
		catch (ExecutionException | UncheckedExecutionException ex) {
			Status status = Status.fromThrowable(ex);
			if (status.getCode() == Status.Code.CANCELLED) {
				// The client that has begun the login has left.
				return logIn(credentials, calls);
			}
			throw status.asRuntimeException();
		}
	}

	private String logIn(AuthenticateRequest credentials, ServiceCalls calls) {
		if (!this.running.tryAcquire()) {
			throw EtcdError.TOO_MANY_REQUESTS.status().asRuntimeException();
		}
		try {
			return calls.call(AuthGrpc.getAuthenticateMethod(), credentials).getToken();
		}
		finally {
			this.running.release();
		}
	}

	private static HashCode hash(AuthenticateRequest credentials, String address) {
		return Hashing.sha256().newHasher().putUnencodedChars(address).putBytes(credentials.toByteArray()).hash();
	}

}
