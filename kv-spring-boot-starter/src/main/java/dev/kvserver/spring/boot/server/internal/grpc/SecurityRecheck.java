package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Set;

import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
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
import org.springframework.security.core.context.SecurityContextHolder;

/**
 * Lets the server ask Spring Security again about the headers of an open stream. The
 * stream ends if Spring Security refuses them, or finds another name or other
 * authorities.
 * <p>
 * The headers and the caller are noted directly after Spring Security, since later
 * interceptors may remove the credentials from the headers, or replace the security
 * context. Requires Spring Security.
 */
final class SecurityRecheck implements NonBlockingInterceptor {

	private static final Context.Key<@Nullable Admission> NOTED = Context.key("kv-admission");

	private final List<ServerInterceptor> security;

	private final boolean global;

	private SecurityRecheck(List<ServerInterceptor> security, boolean global) {
		this.security = security;
		this.global = global;
	}

	/** Returns the interceptor that directly follows Spring Security's in a chain. */
	static SecurityRecheck after(ServerInterceptor security) {
		return new SecurityRecheck(List.of(security), false);
	}

	/** Returns the interceptor for those that Spring's server runs before a chain. */
	static SecurityRecheck afterGlobal(List<ServerInterceptor> security) {
		return new SecurityRecheck(security, true);
	}

	/**
	 * Notes what Spring Security has admitted. On Spring's server, this runs between the
	 * global interceptors, where the server's own context does not exist yet.
	 */
	static <Q, A> ServerCall.Listener<Q> noteAdmission(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
			return next.startCall(call, headers);
		}
		return Contexts.interceptCall(Context.current().withValue(NOTED, Admission.of(headers)), call, headers, next);
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		// There is no security context if a filter has left out a global interceptor.
		if (SecurityInterceptors.isRechecked() && GrpcSecurity.SECURITY_CONTEXT_KEY.get() != null) {
			Admission noted = this.global ? NOTED.get() : null;
			Admission admission = (noted != null) ? noted : Admission.of(headers);
			SecurityInterceptors.addRecheck("Spring Security", () -> isStillAdmitted(call, admission));
		}
		return next.startCall(call, headers);
	}

	private boolean isStillAdmitted(ServerCall<?, ?> call, Admission admission) {
		// Without credentials, Spring Security leaves the caller in the holder unchanged.
		// The holder must therefore not have what later interceptors have put there.
		SecurityContextHolder.getContext().setAuthentication(admission.caller());
		try {
			return new DryRun<>(call, call.getMethodDescriptor().getFullMethodName()).passes(this.security,
					admission.headers(), () -> admission.identity().equals(Identity.of(currentCaller())));
		}
		catch (AuthenticationServiceException | AuthorizationServiceException ex) {
			// An outage says nothing about the caller.
			throw ex;
		}
		catch (AuthenticationException | AccessDeniedException ex) {
			return false;
		}
	}

	private static @Nullable Authentication currentCaller() {
		SecurityContext context = GrpcSecurity.SECURITY_CONTEXT_KEY.get();
		return (context != null) ? context.getAuthentication() : null;
	}

	/** The headers and the caller of a stream, as Spring Security has passed them on. */
	private record Admission(Metadata headers, @Nullable Authentication caller, Identity identity) {

		static Admission of(Metadata headers) {
			Metadata copy = new Metadata();
			copy.merge(headers);
			Authentication caller = currentCaller();
			return new Admission(copy, caller, Identity.of(caller));
		}

	}

	/**
	 * The name and the authorities of a caller. Authorities are compared by their names,
	 * since that of an authentication factor also holds the time of the login.
	 */
	private record Identity(@Nullable String name, Set<String> authorities) {

		static Identity of(@Nullable Authentication caller) {
			return (caller != null)
					? new Identity(caller.getName(), AuthorityUtils.authorityListToSet(caller.getAuthorities()))
					: new Identity(null, Set.of());
		}

	}

}
