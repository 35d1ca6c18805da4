package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Objects;
import java.util.function.Supplier;

import dev.kvserver.api.KvException;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextHolder;

/**
 * Tells the server whom the application's interceptors have authenticated with Spring
 * Security. The principal goes to the audit log, the rate limit and the guards. When a
 * guard or the authenticator is asked again about a stream, it finds the caller in the
 * {@link SecurityContextHolder}, as it did the first time.
 * <p>
 * Requires Spring Security, but not Spring gRPC.
 */
final class SecurityCaller implements NonBlockingInterceptor {

	private static final AuthenticationTrustResolver TRUST = new AuthenticationTrustResolverImpl();

	private final boolean hasGrpcSecurity;

	private final @Nullable UncheckedStreams unchecked;

	/**
	 * Creates the interceptor.
	 * @param hasGrpcSecurity whether Spring gRPC's security classes can be loaded
	 * @param unchecked told about a stream with an authenticated caller; {@code null} if
	 * the chain has a {@link SecurityRecheck}
	 */
	SecurityCaller(boolean hasGrpcSecurity, @Nullable UncheckedStreams unchecked) {
		this.hasGrpcSecurity = hasGrpcSecurity;
		this.unchecked = unchecked;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		SecurityContext context = this.hasGrpcSecurity ? GrpcSecurity.SECURITY_CONTEXT_KEY.get() : null;
		Authentication caller = ((context != null) ? context : SecurityContextHolder.getContext()).getAuthentication();
		boolean authenticated = caller != null && TRUST.isAuthenticated(caller);
		if (caller != null && authenticated) {
			// A JSON Web Token need not have a subject.
			KvInterceptors.auditPrincipal(Objects.toString(caller.getName(), ""));
		}
		if (SecurityInterceptors.isRechecked()) {
			SecurityInterceptors.surroundRechecks((question) -> askAs(caller, question));
			if (authenticated && this.unchecked != null) {
				this.unchecked.report("an interceptor other than Spring gRPC's own, or one that wraps it");
			}
		}
		return next.startCall(call, headers);
	}

	private static @Nullable Object askAs(@Nullable Authentication caller, Supplier<?> question) {
		SecurityContext context = SecurityContextHolder.createEmptyContext();
		context.setAuthentication(caller);
		SecurityContextHolder.setContext(context);
		try {
			return question.get();
		}
		catch (AuthenticationServiceException ex) {
			// The server never takes this code for a wrong key, however long it lasts.
			throw new KvException(Status.Code.UNAVAILABLE, ex.toString(), ex);
		}
		finally {
			SecurityContextHolder.clearContext();
		}
	}

}
