package dev.kvserver.server.internal.service.auth;

import java.util.function.BiFunction;
import java.util.function.Function;

import com.google.common.collect.Iterables;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the credentials of a call, without verifying them.
 */
public final class CredentialsReader {

	public static final Metadata.Key<String> TOKEN = key("token");

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(AuthInterceptor.class));

	private static final Logger refusals = LimitedLogger.getLogger(AuthInterceptor.class);

	/** No token is empty. */
	private static final Credentials INVALID = Credentials.of("", null);

	private static final Metadata.Key<String> AUTHORIZATION = key("authorization");

	/**
	 * Carries the console's token if {@code authorization} already holds the
	 * application's login. The {@code token} key cannot be used for that, since the
	 * application's interceptor may mistake it for one of its own tokens.
	 */
	private static final Metadata.Key<String> SECOND_TOKEN = key("kv-token");

	/**
	 * Set by the JSON gateway. On such calls, the certificate belongs to the gateway, not
	 * to the caller.
	 */
	private static final Metadata.Key<String> GATEWAY = key("grpcgateway-accept");

	private static final String BEARER = "Bearer ";

	/**
	 * Returns the common name of the verified client certificate of a call, or
	 * {@code null}.
	 */
	private final Function<ServerCall<?, ?>, @Nullable String> commonName;

	/** Returns the user of a call, or {@code null} to use the token or certificate. */
	private final BiFunction<ServerCall<?, ?>, Metadata, @Nullable String> user;

	public CredentialsReader(Function<ServerCall<?, ?>, @Nullable String> commonName,
			BiFunction<ServerCall<?, ?>, Metadata, @Nullable String> user) {
		this.commonName = commonName;
		this.user = user;
	}

	public Function<ServerCall<?, ?>, @Nullable String> commonName() {
		return this.commonName;
	}

	private static Metadata.Key<String> key(String name) {
		return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
	}

	/** Reads the credentials. Blocks if the {@code user} function blocks. */
	public Credentials read(ServerCall<?, ?> call, Metadata headers) {
		try {
			String known = this.user.apply(call, headers);
			return (known != null) ? Credentials.of(null, known) : shown(call, headers);
		}
		catch (SecurityException ex) {
			// This is no failure of the server, and a revoked client keeps trying.
			refusals.info("The authenticator has rejected a call of {} from {}: {}",
					call.getMethodDescriptor().getFullMethodName(),
					call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), ex.toString());
			return INVALID;
		}
		catch (RuntimeException ex) {
			FAILURES.report("The caller of " + call.getMethodDescriptor().getFullMethodName()
					+ " could not be identified; the call is rejected", ex);
			return INVALID;
		}
	}

	/** Only reads the token and the certificate. Does not block. */
	public Credentials shown(ServerCall<?, ?> call, Metadata headers) {
		return Credentials.of(token(headers), headers.containsKey(GATEWAY) ? null : this.commonName.apply(call));
	}

	/** The token in the metadata of a call, without prefix. */
	public static @Nullable String token(Metadata headers) {
		String token = first(headers, TOKEN);
		if (token == null && headers.containsKey(AUTHORIZATION)) {
			token = first(headers, headers.containsKey(SECOND_TOKEN) ? SECOND_TOKEN : AUTHORIZATION);
		}
		return (token != null && token.startsWith(BEARER)) ? token.substring(BEARER.length()) : token;
	}

	private static @Nullable String first(Metadata headers, Metadata.Key<String> key) {
		Iterable<String> values = headers.getAll(key);
		return (values != null) ? Iterables.getFirst(values, null) : null;
	}

}
