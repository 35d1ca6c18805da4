package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Set;

import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.AuthorizationServiceException;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContext;

/**
 * Lets the server ask Spring Security again about the headers of an open stream. The
 * stream ends if Spring Security refuses them, or finds another name or other
 * authorities.
 * <p>
 * This interceptor follows Spring Security's as closely as possible, since later ones may
 * remove the credentials from the headers, or replace the security context. Requires
 * Spring Security.
 */
final class SecurityRecheck implements NonBlockingInterceptor {

	private final List<ServerInterceptor> security;

	/** {@code security} are the interceptors of Spring Security that precede this one. */
	SecurityRecheck(List<ServerInterceptor> security) {
		this.security = security;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		// There is no security context if a filter has left out a global interceptor.
		if (SecurityInterceptors.isRechecked() && GrpcSecurity.SECURITY_CONTEXT_KEY.get() != null) {
			Metadata original = new Metadata();
			original.merge(headers);
			Identity admitted = Identity.current();
			SecurityInterceptors.addRecheck(() -> isStillAdmitted(call, original, admitted));
		}
		return next.startCall(call, headers);
	}

	private boolean isStillAdmitted(ServerCall<?, ?> call, Metadata headers, Identity admitted) {
		try {
			return new DryRun<>(call, call.getMethodDescriptor().getFullMethodName()).passes(this.security, headers,
					() -> admitted.equals(Identity.current()));
		}
		catch (AuthenticationServiceException | AuthorizationServiceException ex) {
			// An outage says nothing about the caller.
			throw ex;
		}
		catch (AuthenticationException | AccessDeniedException ex) {
			return false;
		}
	}

	/**
	 * The name and the authorities of a caller. Authorities are compared by their names,
	 * since that of an authentication factor also holds the time of the login.
	 */
	private record Identity(@Nullable String name, Set<String> authorities) {

		static Identity current() {
			SecurityContext context = GrpcSecurity.SECURITY_CONTEXT_KEY.get();
			Authentication caller = (context != null) ? context.getAuthentication() : null;
			return (caller != null)
					? new Identity(caller.getName(), AuthorityUtils.authorityListToSet(caller.getAuthorities()))
					: new Identity(null, Set.of());
		}

	}

}
